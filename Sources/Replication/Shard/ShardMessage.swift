import TorcModel
import TorcWire

/// What a message of a peer or a request of a client says of one shard.
protocol ShardMessage {
    var shard: ShardID { get }
    /// Whether it brings a request that will be remembered.
    var isRemembered: Bool { get }
}

extension ShardMessage {
    var isRemembered: Bool { false }
}

extension Append: ShardMessage {
    var isRemembered: Bool { entry.map { !$0.request.isOfPrimary } ?? false }
}

extension ShardPosition: ShardMessage {}
extension ShardID: ShardMessage {
    var shard: ShardID { self }
}
extension RequestView: ShardMessage {
    var shard: ShardID { slot.shard }
}
