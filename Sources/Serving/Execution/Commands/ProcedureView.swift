import TorcEngine
import TorcKeyspace
import TorcModel
import TorcReplication
import TorcRequests

/// The view of a shard on which its leader runs one procedure after another. They change only its write set.
final class ProcedureView: SlotView {
    /// Not counted: the thread of a long command may be the last to hold the view, and must not keep any part of the node.
    private let owner: Unmanaged<ViewSources>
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
    /// The same for a long part.
    weak var partKeys: PartKeys?

    /// - Parameter gate: a long command's write set reads through it.
    init(of owningSets: WriteSets, _ sources: ViewSources, behind gate: Gate?) {
        owner = Unmanaged.passUnretained(sources)
        let writeSets: Unmanaged<WriteSets> = Unmanaged.passUnretained(owningSets)
        if let gate {
            draft = Draft { entry, draft in gate.pass { writeSets.takeUnretainedValue().readAndHold(entry, into: draft) } }
        } else {
            draft = Draft { entry, draft in writeSets._withUnsafeGuaranteedRef { $0.read(entry, into: draft) } }
        }
        batch = Batch(draft: draft)
        batch.names = { [unowned self] in allNames(withPrefix: $0, in: $1) }
    }

    @inline(__always)
    var sources: ViewSources { owner._withUnsafeGuaranteedRef { $0 } }
    var replicator: Replicator { sources.replicator }
    var slot: Slot { draft.slot }
    var replica: Replica { replicator.replica(slot) }

    /// Prepares it for the next of the requests that share its draft.
    func advance(to slot: Slot) {
        draft.reanchor(at: slot)
        (batch.bytes, mayLeaveReplyUnlogged) = (0, false)
    }

    func draw() -> UInt64 { replicator.random.next() }
    var isTurnLong: Bool { sources.runState.isTurnLong() }
    func noteOverrun() { if !isOfCopy { sources.runState.noteOverrun(in: slot) } }
    var hasRoom: Bool { replicator.acceptsAllData && !sources.memory.isAnyDatabaseFull }
    func shortage(for write: Write) -> String? { hasRoom ? nil : sources.memory.shortage(in: replica, for: .write(write)) }
    func duplicate(_ head: Content, from source: Slot, to target: Slot) -> Content? {
        batch.bytes = 0
        return replicator.has(.copyHeadsAlone) ? head : batch.withOwnPages(head, from: source, to: target)
    }

    func enter(_ database: Database) -> Bool {
        guard isOfCopy || sources.longCommandQueue.admit(to: database, command, in: replica) else { return false }
        hasEnteredOthers = true
        if command != nil {
            // Until now, other requests could change that database.
            draft.advance(to: replica.nextVersion ?? replica.log.position)
            draft.newNames = nil
        }
        sources.noteFlush(of: database, in: self)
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
        guard sources.blockedClients.areAny else { return nil }
        return { [unowned self] in sources.blockedClients.count(in: $0, of: $0.name.withUnsafeBytes(draft.slot(of:))) }
    }

    var awaitedKeys: (any AwaitedKeys)? {
        sources.blockedClients.areAny && !isOfCopy ? sources.blockedClients.promises.beginProcedure() : nil
    }

    func keep(_ head: DraftEntry) -> UInt64 {
        let number = draw()
        if let entry = draft.copy(of: head) {
            sources.snapshots.add(
                number, of: entry, named: Array(head.name), in: head.slot, replica, now: replicator.now)
        }
        return number
    }
}
