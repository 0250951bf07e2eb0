import TorcModel
import TorcWire

/// An item that concerns one shard, whose state can be prefetched.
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
