import TorcBase
import TorcModel
import TorcStore
import TorcWire

/// One job of replication, with state of its own. It reaches the logs and the other parts through the `Replicator` that owns it.
package class ReplicationPart {
    /// Unretained, since the replicator owns the part.
    private var owner: Unmanaged<Replicator>?

    final func attach(to replicator: Replicator) { owner = Unmanaged.passUnretained(replicator) }
}

extension ReplicationPart {
    @inline(__always)
    var replicator: Replicator { owner.unsafelyUnwrapped._withUnsafeGuaranteedRef { $0 } }
    var delegate: (any ReplicationDelegate)? { replicator.delegate }
    var me: Member { replicator.me }
    var settings: ReplicatorSettings { replicator.settings }
    var store: any Store { replicator.store }
    var now: Instant { replicator.now }
    var sync: SyncReport { replicator.sync }

    var paxos: Paxos { replicator.paxos }
    var failover: Failover { replicator.failover }
    var epochs: Epochs { replicator.epochs }
    var reconfigurer: Reconfigurer { replicator.reconfigurer }
    var forced: ForcedReconfiguration { replicator.forced }
    var spreader: ConfigurationSpreader { replicator.spreader }
    var confirmations: Confirmations { replicator.confirmations }
    var copier: Copier { replicator.copier }
    var supplier: Supplier { replicator.supplier }
    var surplusCopies: SurplusCopies { replicator.surplusCopies }
    var capacity: Capacity { replicator.capacity }
    var fitness: Fitness { replicator.fitness }
    var integrity: Integrity { replicator.integrity }
    var scrubber: Scrubber { replicator.scrubber }
    var antiEntropy: AntiEntropy { replicator.antiEntropy }
    var repairer: CopyRepairer { replicator.repairer }
    var reshaper: Reshaper { replicator.reshaper }
    var merger: Merger { replicator.merger }
    var bootstrap: Bootstrap { replicator.bootstrap }

    @inline(__always)
    func has(_ defect: Defect) -> Bool { replicator.has(defect) }
    func replica(_ shard: ShardID) -> Replica { replicator.replica(shard) }
    func send(_ message: PeerMessage, to node: NodeID) { replicator.send(message, to: node) }
    func notice(_ notice: Notice) { replicator.notice(notice) }
    func attend(_ replica: Replica) { replicator.attend(replica) }
    func watch(_ replica: Replica) { replicator.watch(replica) }
    func isReachable(_ member: Member) -> Bool { replicator.isReachable(member) }
    func isAlive(_ member: Member) -> Bool { replicator.isAlive(member) }
}
