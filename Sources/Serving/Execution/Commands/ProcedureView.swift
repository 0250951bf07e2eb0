import TorcEngine
import TorcModel
import TorcReplication

/// The view of a shard on which its leader runs one procedure after another. They change only its write set.
final class ProcedureView: SlotView {
    /// Not counted: the service keeps this view, and the thread of a long command must not keep the service.
    private let owner: Unmanaged<ShardService>
    let draft: Draft
    var batch: Batch
    /// Overrides the slot's current records.
    var snapshot: Snapshots.Snapshot?
    /// Whether entries are compared with their checksums as they are read.
    var verifiesEntries = false
    var isOfCopy: Bool = false
    var mayLeaveReplyUnlogged: Bool = false
    /// True once the procedure has used a database other than its own.
    var hasEnteredOthers: Bool = false
    /// True once it has walked, counted or flushed keys, so that its result depends on keys that its draft does not have.
    var hasScanned: Bool = false
    /// The long command that has this view to itself.
    weak var command: LongCommand?

    /// - Parameter gate: a long command's write set reads through it.
    init(at service: ShardService, behind gate: Gate? = nil) {
        owner = Unmanaged.passUnretained(service)
        let writeSets: Unmanaged<WriteSets> = Unmanaged.passUnretained(service.writeSets)
        if let gate {
            draft = Draft { entry, draft in gate.pass { writeSets.takeUnretainedValue().readAndHold(entry, into: draft) } }
        } else {
            draft = Draft { entry, draft in writeSets._withUnsafeGuaranteedRef { $0.read(entry, into: draft) } }
        }
        batch = Batch(draft: draft)
        batch.names = { [unowned self] in allNames(withPrefix: $0, in: $1) }
    }

    @inline(__always)
    var service: ShardService { owner._withUnsafeGuaranteedRef { $0 } }
    var replicator: Replicator { service.replicator }
    var slot: Slot { draft.slot }
    var replica: Replica { replicator.replica(slot) }

    func draw() -> UInt64 { replicator.random.next() }
    var isTurnLong: Bool { service.executor.isTurnLong() }
    func noteOverrun() { if !isOfCopy { service.executor.noteOverrun(in: slot) } }
    var hasRoom: Bool { replicator.acceptsAllData && !service.memory.isAnyDatabaseFull }
    func shortage(for write: Write) -> String? { hasRoom ? nil : service.memory.shortage(in: replica, for: .write(write)) }
    func duplicate(_ head: Content, from source: Slot, to target: Slot) -> Content? {
        batch.bytes = 0
        return replicator.has(.copyHeadsAlone) ? head : batch.withOwnPages(head, from: source, to: target)
    }

    func enter(_ database: Database) -> Bool {
        guard isOfCopy || service.longCommands.admit(to: database, command, in: replica) else { return false }
        hasEnteredOthers = true
        if command != nil {
            // Until now, other requests could change that database.
            draft.advance(to: replica.nextVersion ?? replica.log.position)
            draft.newNames = nil
        }
        service.writeSets.noteFlush(of: database, in: self)
        return true
    }

    func verifyReadEntries() { if beginVerifying() { draft.entries.forEach(verify) } }

    /// Turns on checksum verification for all later reads.
    /// - Returns: true if the caller must still verify the records read so far.
    func beginVerifying() -> Bool {
        guard !verifiesEntries, replicator.integrity.verifiesData(of: replica), !replicator.has(.reportRepairableDamage) else {
            return false
        }
        verifiesEntries = true
        return true
    }

    func verify(_ entry: DraftEntry) { _ = replicator.integrity.verify(entry.name, in: entry.slot) }

    func allowUnloggedReply() { mayLeaveReplyUnlogged = true }
    func undo(to mark: Draft.Mark) { if !replicator.has(.keepHalfAScript) { draft.undo(to: mark) } }

    var waiters: ((Wait.Line) -> Int)? {
        guard service.blockedClients.areAny else { return nil }
        return { [unowned self] in service.blockedClients.count(in: $0, of: $0.name.withUnsafeBytes(draft.slot(of:))) }
    }

    var awaitedKeys: (any AwaitedKeys)? {
        service.blockedClients.areAny && !isOfCopy ? service.blockedClients.promises.beginProcedure() : nil
    }

    func keep(_ head: DraftEntry) -> UInt64 {
        let number = draw()
        if let entry = draft.copy(of: head) {
            service.executor.snapshots.add(
                number, of: entry, named: Array(head.name), in: head.slot, replica, now: replicator.now)
        }
        return number
    }
}
