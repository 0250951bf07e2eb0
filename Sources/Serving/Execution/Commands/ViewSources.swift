import TorcKeyspace
import TorcModel
import TorcReplication

/// The parts whose state a `ProcedureView` shows to commands.
final class ViewSources: ReplicatorAccess {
    let replicator: Replicator
    let config: ServingConfiguration
    let runState: RunState
    let snapshots: Snapshots
    let cold: ColdReads
    let keyspace: Keyspace
    let keyQueries: KeyQueries
    let blockedClients: BlockedClients
    let accesses: AccessTracker
    let memory: MemoryLimits
    let longCommandQueue: LongCommandQueue

    init(
        _ replicator: Replicator, _ config: ServingConfiguration, _ runState: RunState, _ snapshots: Snapshots, _ cold: ColdReads,
        _ keyspace: Keyspace, _ keyQueries: KeyQueries, _ blockedClients: BlockedClients, _ accesses: AccessTracker,
        _ memory: MemoryLimits, _ longCommandQueue: LongCommandQueue
    ) {
        (self.replicator, self.config, self.runState, self.snapshots, self.cold) = (replicator, config, runState, snapshots, cold)
        (self.keyspace, self.keyQueries, self.blockedClients, self.accesses) = (keyspace, keyQueries, blockedClients, accesses)
        (self.memory, self.longCommandQueue) = (memory, longCommandQueue)
    }

    /// Tells the view's draft which keys of the database a stored marker hides.
    func noteFlush(of database: Database, in view: ProcedureView) {
        let slot: Slot = view.draft.slot
        let marker: FlushMarker? =
            view.isOfCopy ? keyspace.committedFlush(of: database, in: slot) : keyspace.verifiedFlush(of: database, in: slot)
        if let marker { view.draft.noteStoredFlush(of: database, at: marker.version) }
    }
}
