import TorcBase
import TorcWire

extension TorcNode {
    /// What STATUS says of this process: what its clients take, and how much of that they may.
    var condition: StatusNotes {
        let affectedKeys: [StatusNotes.Figure] = AffectedKeys(at: ringNode)?.figures ?? []
        let held: [StatusNotes.Figure] =
            ringNode.service.feed.isHeldUp ? [StatusNotes.Figure(name: RingSummary.heldFigure, value: 1)] : []
        return StatusNotes(
            figures: [
                StatusNotes.Figure(name: "connections", value: Int64(clients.count)),
                StatusNotes.Figure(name: "connections_max", value: Int64(clients.clientsMax)),
                StatusNotes.Figure(name: "unread_bytes", value: Int64(clients.room.unreadBytes)),
                StatusNotes.Figure(name: "unread_bytes_max", value: Int64(clients.limits.outputBytesMax)),
                StatusNotes.Figure(name: "started_at_ms", value: Int64(clamping: http.startedAt)),
                StatusNotes.Figure(name: "peer_protocol", value: Int64(NodeOptions.peerProtocol)),
                StatusNotes.Figure(name: RingSummary.shedFigure, value: Int64(clamping: recentlyShedRequests)),
                StatusNotes.Figure(name: RingSummary.brokenLinksFigure, value: Int64(ringNode.brokenLinks.count)),
            ] + clients.load.figures + resourceFigures + [Machines.ownFigure].compactMap(\.self) + affectedKeys + held,
            warnings: [descriptors.warning(nodes: linkCount), memory.warning].compactMap { $0 },
            version: NodeOptions.version + (Product.commit.map { "+\($0)" } ?? ""))
    }
}
