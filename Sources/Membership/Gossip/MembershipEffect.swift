import TorcModel

/// An action that the driver must carry out, in order, after an input to `Membership`.
package enum MembershipEffect: Equatable, Sendable {
    /// Send a datagram; it may be lost.
    case send([UInt8], to: NodeID, address: NodeAddress)
    /// The failure detector changed its mind about a node. Not sent for the node itself.
    case livenessChanged(NodeID, Liveness)
    /// Merge this record into the ring and store it. It may be the node's own.
    case recordChanged(RingRecord)
    /// Probe the node over its link, dialling if necessary, and call `onContact` when it answers.
    case askStreamProbe(NodeID)
    /// It is time for an exchange: send `exchangeOpening` over the stream connection, and what `onExchange`
    /// answers to what comes back.
    case pushPull(with: NodeID)
    /// Write this incarnation to disk, synced, and then call `onIncarnationDurable`: only after that is it
    /// used. A later one replaces an earlier one that is still being written.
    case raiseIncarnation(to: UInt64)
    /// The node has refuted a suspicion, its death or its eviction with this incarnation.
    case selfRefuted(newIncarnation: UInt64)
    /// Another disk uses this node's id. Sent once for each such record. While the node joins: find out
    /// whether that one is alive; if so, refuse to start, else call `claimIdentity(over:)`. Later: say so
    /// loudly; the other one refuses to start.
    case identityConflict(with: RingRecord)
    /// The ring knows an incarnation of this very disk that this node never used: its folder is an old copy
    /// of another. Stop: such a folder needs a new disk id.
    case outdated(by: RingRecord)
    /// This node was forgotten (`gone`): it is out of the ring for ever with this disk. Stop.
    case forgotten
}
