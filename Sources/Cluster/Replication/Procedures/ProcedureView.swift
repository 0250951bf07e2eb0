import TorcEngine
import TorcModel

/// A slot at its primary, for one write after the other. Nothing but its draft is changed.
final class ProcedureView: SlotView {
    /// Which keeps this.
    unowned(unsafe) let replicator: Replicator
    let draft: Draft
    var batch: Batch
    /// Shown in the place of what the slot has now.
    var snapshot: Snapshots.Snapshot?
    /// Whether entries are compared with their checksums as they are read.
    var verifiesEntries = false
    var isOfCopy: Bool = false
    var mayLeaveReplyUnlogged: Bool = false

    /// - Parameter gate: through which the draft reads, if it is that of a long command.
    init(at replicator: Replicator, behind gate: Gate? = nil) {
        self.replicator = replicator
        if let gate {
            let node: Unmanaged<Replicator> = Unmanaged.passUnretained(replicator)
            draft = Draft { entry, draft in gate.pass { node.takeUnretainedValue().read(entry, into: draft) } }
        } else {
            draft = Draft { [unowned(unsafe) replicator] in replicator.read($0, into: $1) }
        }
        batch = Batch(draft: draft)
        batch.names = { [unowned self] in allNames(withPrefix: $0) }
    }

    var slot: Slot { draft.slot }
    var replica: Replica { replicator.replica(slot) }

    func draw() -> UInt64 { replicator.random.next() }
    var isTurnLong: Bool { replicator.procedures.isTurnLong() }
    func noteOverrun() { if !isOfCopy { replicator.procedures.long.overrun = slot } }
    func obstacle(to level: FeatureLevel) -> String? { replicator.obstacle(level) }
    var hasRoom: Bool { replicator.takesAtOnce && !replicator.isAnyDatabaseFull }
    func shortage(for write: Write) -> String? { hasRoom ? nil : replicator.shortage(in: replica, for: .write(write)) }
    func duplicate(_ head: Content) -> Content? {
        batch.bytes = 0
        return replicator.has(.copyHeadsAlone) ? head : batch.withOwnPages(head)
    }

    func allowUnloggedReply() { mayLeaveReplyUnlogged = true }
    func undo(to mark: Draft.Mark) { if !replicator.has(.keepHalfAScript) { draft.undo(to: mark) } }

    var waiters: ((Wait.Line) -> Int)? {
        guard replicator.procedures.waiters.areAny(in: slot) else { return nil }
        return { [unowned self] in replicator.procedures.waiters.count(in: $0, of: slot) }
    }

    func keep(_ head: DraftEntry) -> UInt64 {
        let number = draw()
        if let entry = draft.copy(of: head) {
            replicator.procedures.snapshots.add(number, of: entry, named: Array(head.name), in: replica, now: replicator.now)
        }
        return number
    }
}
