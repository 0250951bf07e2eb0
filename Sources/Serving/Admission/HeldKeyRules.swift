import TorcEngine
import TorcKeyspace
import TorcModel
import TorcReplication
import TorcWire

/// Decides what may run beside a long command that holds only keys (docs/design/procedures.md#holding-only-keys).
///
/// Invariant: nothing changes a held key or flushes its database, and no upkeep runs in its slot. Reads pass, and see the state from
/// before the command.
final class HeldKeyRules: ReplicatorAccess {
    let replicator: Replicator
    private let lockTable: LockTable

    init(_ replicator: Replicator, _ lockTable: LockTable) { (self.replicator, self.lockTable) = (replicator, lockTable) }

    /// Whether the request may start. A procedure shows its keys only by running, so `conflict` judges it afterwards.
    func lets(_ request: ForwardedRequest, passAt home: Slot) -> Bool {
        guard let command = lockTable.longCommand(at: home), let held = command.heldKeys else { return false }
        // A second sending of the command must find the result of the first.
        guard !request.operation.isWrite || request.request != command.request.request else { return false }
        func isFree(_ name: [UInt8]) -> Bool {
            let slot: Slot = Database(of: name, in: request.slot) == .zero ? Slot(key: name) : request.slot
            return !held.contain(RecordKey(slot: slot, name: name))
        }
        return switch request.operation {
        case .write: isFree(request.key)
        case .batch(let items): items.allSatisfy { isFree($0.key) }
        // A backup must not get a part of the command's new pages.
        case .query(.page), .lock, .crossSlot, .mirror: false
        case .get, .query, .procedure: true
        }
    }

    /// A database in which the draft changes what a long command holds. The draft has to be thrown away unless this is nil.
    func conflict(of draft: Draft) -> Database? {
        for command in lockTable.longCommands where !has(.writeHeldKeys) {
            guard let held = command.heldKeys else { continue }
            let flushed: [Database] = draft.databasesUnderFlush.filter(draft.hasFlushed)
            if held.areChanged(by: draft) || flushed.contains(where: { command.homes.contains($0.home(in: draft.shard)) }) {
                return command.procedure.database
            }
        }
        return nil
    }

    func holdsAnyKey(in slot: Slot) -> Bool {
        !has(.collectUnderHeldKeys) && lockTable.longCommands.contains { $0.heldKeys?.containAny(in: slot) == true }
    }
}
