import TorcBase
import TorcModel
import TorcReplication
import TorcStore
import TorcWire

/// One job of serving, with state of its own. It reaches the other parts through the `ShardService` that owns it.
package class ServingPart {
    final let replicator: Replicator
    final let store: any Store
    final let census: SlotCensus
    /// Not counted, since the owner keeps the part.
    private var owner: Unmanaged<ShardService>?

    init(_ replicator: Replicator) { (self.replicator, store, census) = (replicator, replicator.store, replicator.census) }

    final func attach(to service: ShardService) { owner = Unmanaged.passUnretained(service) }

    /// Attaches a part that only this part uses.
    final func attached<Part: ServingPart>(_ part: Part) -> Part {
        part.attach(to: service)
        return part
    }

    /// - Returns: nil if the store has failed, which stops the node.
    final func readStore<Value>(_ read: () throws(StoreError) -> Value?) -> Value? {
        do { return try read() } catch { replicator.fail(error) }
        return nil
    }
}

extension ServingPart: PartAccess {
    @inline(__always)
    var service: ShardService { owner.unsafelyUnwrapped._withUnsafeGuaranteedRef { $0 } }
    var me: Member { replicator.me }
    var settings: ReplicatorSettings { replicator.settings }
    var now: Instant { replicator.now }
    var wallTime: Timestamp { replicator.wallTime }
    var failure: StoreError? { replicator.failure }
    var integrity: Integrity { replicator.integrity }
    var confirmations: Confirmations { replicator.confirmations }

    @inline(__always)
    func has(_ defect: Defect) -> Bool { replicator.has(defect) }
    func replica(_ slot: Slot) -> Replica { replicator.replica(slot) }
    func replica(_ shard: ShardID) -> Replica { replicator.replica(shard) }
    func send(_ message: PeerMessage, to node: NodeID) { replicator.send(message, to: node) }
}

/// A call through these costs a retain and a release. So a part on the path of every request stores the parts that it calls most, under
/// the same names.
protocol PartAccess {
    var service: ShardService { get }
}

extension PartAccess {
    var lockTable: LockTable { service.lockTable }
    var admission: Admission { service.admission }
    var keyLocks: KeyLocks { service.keyLocks }
    var heldKeyRules: HeldKeyRules { service.heldKeyRules }
    var lockDrain: LockDrain { service.lockDrain }
    var parking: Parking { service.parking }
    var responder: Responder { service.responder }
    var readPath: ReadPath { service.readPath }
    var writePath: WritePath { service.writePath }
    var writeSets: WriteSets { service.writeSets }
    var earlyAnswers: EarlyAnswers { service.earlyAnswers }
    var executor: Executor { service.executor }
    var longCommands: LongCommands { service.longCommands }
    var blockedClients: BlockedClients { service.blockedClients }
    var watchHistory: WatchHistory { service.watchHistory }
    var keyEvents: KeyEvents { service.keyEvents }
    var keyspace: Keyspace { service.keyspace }
    var keyQueries: KeyQueries { service.keyQueries }
    var cold: ColdReads { service.cold }
    var slotLocks: SlotLocks { service.slotLocks }
    var reservations: Reservations { service.reservations }
    var participant: Participant { service.participant }
    var backupCuts: BackupCuts { service.backupCuts }
    var mirrorHold: MirrorHold { service.mirror.hold }
    var collector: GarbageCollector { service.collector }
    var flushCollector: FlushCollector { service.flushCollector }
    var memory: MemoryLimits { service.memory }
    var evictor: Evictor { service.evictor }
    var accesses: AccessTracker { service.accesses }
}
