import TorcAdmin
import TorcBase
import TorcEngine
import TorcKeyspace
import TorcModel
import TorcRequests

/// A slot as the thread of a long command sees it: whatever is not in the command's own draft is fetched through the gate.
///
/// Once the command is abandoned the slot looks empty, and its result is discarded.
final class GatedView: SlotView {
    /// The most names to list in one pass through the gate.
    private static let namesPerPass: Int = 256

    private let view: ProcedureView
    private let gate: Gate
    let draft: Draft
    /// A command that began with free capacity is not refused halfway. `capacityNeeded` is checked before its effects are logged.
    private lazy var hadCapacity: Bool = gate.pass { view.hasRoom } ?? true
    /// A write that needs the same capacity as the procedure; nil if the procedure only removes data.
    private(set) var capacityNeeded: Write?

    /// - Parameter view: its write set must read through the same gate.
    init(_ view: ProcedureView, behind gate: Gate) { (self.view, self.gate, draft) = (view, gate, view.draft) }

    deinit { draft.end() }

    var isOfCopy: Bool { false }
    var isTurnLong: Bool { false }
    func noteOverrun() {}
    func draw() -> UInt64 { gate.pass(view.draw) ?? 0 }
    func allowUnloggedReply() { gate.pass(view.allowUnloggedReply) }
    func enter(_ database: Database) -> Bool { gate.pass { view.enter(database) } ?? false }
    func occupiedDatabases() -> Set<Database> { gate.pass(view.occupiedDatabases) ?? [] }
    func mark(of name: [UInt8], in slot: Slot) -> KeyMark? { gate.pass { view.mark(of: name, in: slot) } ?? nil }
    func resume(at mark: KeyMark, in slot: Slot, withPrefix prefix: [UInt8]) -> [UInt8]? {
        gate.pass { view.resume(at: mark, in: slot, withPrefix: prefix) } ?? nil
    }
    func randomName(of database: Database) -> [UInt8]? { gate.pass { view.randomName(of: database) } ?? nil }
    func keep(_ head: DraftEntry) -> UInt64 { gate.pass { view.keep(head) } ?? 0 }
    func evictionPolicy(of database: Database) -> EvictionPolicy {
        gate.pass { view.evictionPolicy(of: database) } ?? .noEviction
    }
    func noteAccess(to entry: DraftEntry) { gate.pass { view.noteAccess(to: entry) } }
    func touch(_ entry: DraftEntry) { gate.pass { view.touch(entry) } }
    func use(of entry: DraftEntry) -> KeyUse { gate.pass { view.use(of: entry) } ?? KeyUse(idleMilliseconds: 0, frequency: 0) }
    func undo(to mark: Draft.Mark) { draft.undo(to: mark) }

    /// One record in each pass, so that a large collection does not hold up the loop.
    func verifyReadEntries() {
        guard gate.pass(view.beginVerifying) == true else { return }
        for entry in draft.entries { gate.pass { view.verify(entry) } }
    }

    /// Always false, so that every command that adds data calls `shortage`.
    var hasRoom: Bool { false }

    func shortage(for write: Write) -> String? {
        if let reason = hadCapacity ? nil : gate.pass({ view.shortage(for: write) }) ?? nil { return reason }
        if capacityNeeded == nil || write.action != .keep { capacityNeeded = write }
        return nil
    }

    func memoryRefusal(in database: Database) -> String? {
        hadCapacity ? nil : gate.pass { view.memoryRefusal(in: database) } ?? nil
    }

    /// Once the pending writes are committed the database is stable, so the write set can be compared with it in several passes.
    func keyCount(of database: Database) -> Int {
        let position: Version = gate.pass { view.replica.log.position } ?? .zero
        while gate.pass({ view.replica.log.commit < position }) == true {}
        let changed: [RecordKey] = draft.changedKeys(of: database)
        let committed: Int = gate.pass { view.committedKeyCount(of: database) } ?? 0
        return stride(from: 0, to: changed.count, by: Self.namesPerPass).reduce(committed) { count, start in
            count + (gate.pass { view.keysGained(among: changed[start...].prefix(Self.namesPerPass), of: database) } ?? 0)
        }
    }

    func noteLookups(_ count: Int, misses: Int, in database: Database) {
        gate.pass { view.noteLookups(count, misses: misses, in: database) }
    }

    var waiters: ((Wait.Line) -> Int)? {
        guard let count = gate.pass({ view.waiters }) ?? nil else { return nil }
        return { [gate] line in gate.pass { count(line) } ?? 0 }
    }

    /// Sorting the new names does not touch the node, so it runs outside the gate.
    private func updateNewNames() {
        if draft.newNames == nil { gate.pass(view.beginNewNames) }
        draft.newNames?.update(from: draft)
    }

    func slotWithKeys(from start: Int, withPrefix _: [UInt8]) -> Slot? {
        updateNewNames()
        return gate.pass { view.slotWithKeys(from: start) } ?? nil
    }

    func names(withPrefix prefix: [UInt8], in slot: Slot, after: [UInt8]?, countMax: Int) -> NamePage {
        var (names, next, left): ([[UInt8]], [UInt8]?, Int) = ([], after, countMax)
        updateNewNames()
        repeat {
            let count: Int = min(left, Self.namesPerPass)
            let page: NamePage? = gate.pass { view.names(withPrefix: prefix, in: slot, after: next, countMax: count) }
            names += page?.names ?? []
            (next, left) = (page?.next, left - count)
        } while next != nil && left > 0
        return NamePage(names: names, next: next)
    }

    func duplicate(_ head: Content, from source: Slot, to target: Slot) -> Content? {
        var batch: Batch = Batch(draft: draft)
        batch.names = { self.names(withPrefix: $0, in: $1, after: nil, countMax: .max).names }
        batch.bytesMax = Limits.effectBytesMax
        return batch.withOwnPages(head, from: source, to: target)
    }
}
