import TorcBase
import TorcKeyspace
import TorcModel
import TorcServing

/// Tells the nodes whose clients keep caches which keys have changed, under `Topic.changes` (docs/design/channels.md#tracking).
///
/// Invariant: if a node has read a key at its leader after `setTracking(true)`, every later change of the key reaches that node as an
/// `Invalidation`. A `gap` stands in for changes that may have been lost. It comes from:
/// - a node that begins or ceases to lead a slot;
/// - a node that hears of the interest on a link, since it sent nothing before;
/// - a node that has left changes out because the link was too far behind;
/// - the tracking node itself, when a link closes.
package final class ChangeFeed: ChangeListener {
    /// A longer list is sent before the turn ends.
    private static let listBytesMax: Int = 256 << 10

    package var onInvalidation: (Invalidation) -> Void = { _ in }
    /// Called when the first node, this one included, starts to want changes, and when the last one stops.
    package var onWanted: (Bool) -> Void = { _ in }
    private unowned let router: ChannelRouter
    private var isTracking: Bool = false
    private var isWanted: Bool = false
    private var list: ByteWriter = ByteWriter()
    private var isGapDue: Bool = false
    private var isFlushDue: Bool = false

    package init(_ router: ChannelRouter) { self.router = router }

    /// Says whether this node has clients that track. `ChannelRouter.whenAcknowledged` tells when the other nodes know it.
    package func setTracking(_ isOn: Bool) {
        guard isOn != isTracking else { return }
        isTracking = isOn
        router.onInterest(in: .changes, subscribers: isOn ? 1 : 0)
        updateIsWanted()
    }

    // MARK: Sending

    package func note(_ key: UnsafeRawBufferPointer, by write: KeyChange.Write) {
        Invalidation.append(key, changedBy: write, to: &list)
        if list.count >= Self.listBytesMax { send() }
    }

    package func noteFlush() { isFlushDue = isWanted }
    package func noteGap() { isGapDue = isWanted }

    /// Sends the pending invalidations.
    package func send() {
        if list.count > 0 {
            var payload: [UInt8] = []
            list.output.forEachPiece { payload += $0 }
            list.removeAll(keepingCapacity: true)
            broadcast(payload)
        }
        if exchange(&isGapDue, with: false) { broadcast(Invalidation.gapBytes) }
        if exchange(&isFlushDue, with: false) { broadcast(Invalidation.flushBytes) }
    }

    private func broadcast(_ payload: [UInt8]) {
        for peer in router.peers.values where peer.wantsChanges { peer.sendChanges(payload) }
        receive(payload)
    }

    // MARK: Inputs

    /// The peer has begun or ceased to want changes.
    /// - Parameter mayLead: false if this node is a gateway.
    func onInterest(of peer: ChannelPeer, mayLead: Bool) {
        updateIsWanted()
        if peer.wantsChanges, mayLead, !router.has(.keepCachesOverLostLinks) { peer.sendChanges(Invalidation.gapBytes) }
    }

    package func onLinkChanged(isLossOfLeader: Bool) {
        updateIsWanted()
        if isLossOfLeader, !router.has(.keepCachesOverLostLinks) { receive(Invalidation.gapBytes) }
    }

    package func receive(_ payload: [UInt8]) { if isTracking { onInvalidation(Invalidation(payload)) } }

    private func updateIsWanted() {
        guard isWanted != (isTracking || router.peers.values.contains(where: \.wantsChanges)) else { return }
        isWanted.toggle()
        onWanted(isWanted)
    }
}
