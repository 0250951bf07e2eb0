import TorcBase
import TorcDefects
import TorcModel
import TorcStore
import TorcWire

/// Short names for what every job of replication and serving needs: the time, the settings, the shards and the links.
///
/// It gives no access to other jobs. A part gets those in its initializer, so they form no cycle (scripts/check-parts).
package protocol ReplicatorAccess: AnyObject {
    var replicator: Replicator { get }
}

extension ReplicatorAccess {
    @inline(__always) package var me: Member { replicator.me }
    @inline(__always) package var settings: ReplicatorSettings { replicator.settings }
    @inline(__always) package var store: any Store { replicator.store }
    @inline(__always) package var now: Instant { replicator.now }

    @inline(__always) package func has(_ defect: Defect) -> Bool { replicator.has(defect) }
    @inline(__always) package func replica(_ slot: Slot) -> Replica { replicator.replica(slot) }
    @inline(__always) package func replica(_ shard: ShardID) -> Replica { replicator.replica(shard) }
    package func send(_ message: PeerMessage, to node: NodeID) { replicator.send(message, to: node) }
}

/// The way back to a `Replicator` for its own parts, which exist before its initializer has ended.
package final class ReplicatorLink {
    /// Unretained, since the replicator owns the parts.
    fileprivate var owner: Unmanaged<Replicator>?

    func attach(_ replicator: Replicator) { owner = Unmanaged.passUnretained(replicator) }
}

package protocol OwnedByReplicator: ReplicatorAccess {
    var link: ReplicatorLink { get }
}

extension OwnedByReplicator {
    @inline(__always)
    package var replicator: Replicator { link.owner.unsafelyUnwrapped._withUnsafeGuaranteedRef { $0 } }
    var delegate: (any ReplicationDelegate)? { replicator.delegate }
    var sync: SyncReport { replicator.sync }

    func notice(_ notice: Notice) { replicator.notice(notice) }
    func attend(_ replica: Replica) { replicator.attend(replica) }
    func watch(_ replica: Replica) { replicator.watch(replica) }
    func isReachable(_ member: Member) -> Bool { replicator.isReachable(member) }
    func isAlive(_ member: Member) -> Bool { replicator.isAlive(member) }
}
