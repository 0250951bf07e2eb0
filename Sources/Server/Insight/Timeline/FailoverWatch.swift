import TorcModel

/// Tells a failover from a planned transfer: a peer falls silent while it leads shards, and loses some before it is heard again.
struct FailoverWatch {
    private enum Peer {
        case heard
        case silent(shards: Int, Timeline.Failover)
    }

    /// A peer has no entry until it is heard, since a node that starts may have outdated configurations.
    private var peers: [NodeID: Peer] = [:]

    /// - Parameters:
    ///   - shards: how many the peer leads, as far as this node knows.
    ///   - time: in seconds since 1970.
    /// - Returns: a failover, once for each silence.
    mutating func observe(_ node: NodeID, isSilent: Bool, shards: Int, slots: () -> Int, time: Int) -> Timeline.Failover? {
        switch peers[node] {
        case nil: if !isSilent { peers[node] = .heard }
        case .heard:
            guard isSilent else { break }
            peers[node] = shards > 0 ? .silent(shards: shards, Timeline.Failover(time: time, node: node, slots: slots())) : nil
        case .silent(let before, let failover):
            if shards < before {
                peers[node] = nil
                return failover
            }
            if !isSilent { peers[node] = .heard }
        }
        return nil
    }

    /// After a local pause the silence was this node's own.
    mutating func reset() { peers = [:] }
}
