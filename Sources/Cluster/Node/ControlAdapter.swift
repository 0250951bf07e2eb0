import TorcControl
import TorcCoordination
import TorcModel
import TorcReplication
import TorcRequests
import TorcStore
import TorcWire

/// Control's only access to replication and the store.
struct ControlAdapter: SystemRecords, SlotDirectory {
    let replicator: Replicator
    let coordinator: Coordinator
    let store: any Store

    func submit(_ operation: Operation, on name: [UInt8], _ completion: @escaping (Outcome) -> Void) {
        coordinator.ask(operation, of: name, completion)
    }

    func isConfigured(_ slot: Slot) -> Bool { replicator.configurations.slots.contains(slot) }
    func leads(_ slot: Slot) -> Bool { replicator.replica(slot).leadership?.phase == .open }
    func localEntry(_ name: [UInt8], in slot: Slot) -> Entry? { try? store.entry(in: slot, key: name) }
    func verify(_ name: [UInt8], in slot: Slot) -> Bool { coordinator.service.keyspace.verifyRecord(name, in: slot) }
    func isDurable(_ batch: UInt64) -> Bool { store.durable >= batch }

    var configurations: [ShardConfiguration] { replicator.reporter.slotConfigurations }
    func configuration(of slot: Slot) -> Configuration? { replicator.configuration(of: slot) }
    func preferredLeader(of slot: Slot) -> Member? { replicator.targets[slot].first }
    func timeToReceive(copies: Int) -> Duration { replicator.reporter.learningTime(of: copies) }
    var slotsWithoutMajority: [SlotEpoch] { replicator.reporter.itemsWithoutMajority }
    func repairReport() -> RepairReport { replicator.forced.repairReport() }
    func repair(_ orders: [RepairOrder]) { replicator.forced.onRepair(orders) }
}
