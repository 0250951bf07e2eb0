import TorcModel
import TorcWire

/// What may only happen once the changes of the turn are durable.
enum Deferred {
    /// The shard's log is durable up to `version`.
    case position(ShardID, generation: UInt32, version: Version)
    /// The shard's record says that it is held.
    case held(ShardID, generation: UInt32, epoch: Epoch)
    /// The shard's record says that this was accepted.
    indirect case accepted(ShardID, generation: UInt32, Acceptance)
    indirect case send(PeerMessage, to: NodeID, session: UInt64)
}
