import TorcAdmin
import TorcEngine
import TorcModel
import TorcProcedures
import TorcRequests

/// Runs procedures on a dictionary, as the primary of a slot would on its table.
package final class DictionaryView: SlotView {
    private let runner = CommandRunner()
    private var read: ([UInt8]) -> Entry? = { _ in nil }

    package private(set) lazy var draft = Draft { [unowned self] entry, draft in
        if let found = read(Array(entry.name)) { draft.fill(entry, with: found) }
    }

    package init() {}

    /// - Parameter write: is told each change; nil deletes.
    package func run(
        _ procedure: Procedure, in slot: Slot, as version: Version, at now: Timestamp, read: @escaping ([UInt8]) -> Entry?,
        write: ([UInt8], Entry?) -> Void
    ) -> Outcome {
        for (index, item) in procedure.expectations.enumerated() {
            let found = read(item.key).flatMap { $0.isExpired(at: now) ? nil : Expectation.version($0.version) } ?? .absent
            guard found == item.write.condition else { return .aborted(at: UInt32(index), .conflict(.nothing)) }
        }
        self.read = read
        defer { self.read = { _ in nil } }
        draft.begin(version, in: slot, at: now)
        if procedure.spansSlots { draft.setSlots(SlotSet().complement, spansRing: true) }
        do {
            let reply = try runner.run(procedure, on: self)
            guard procedure.isWrite else { return .answer(.reply(reply)) }
            draft.forEachChanged { write(Array($0.name), draft.copy(of: $0)) }
            return .written(version: version, timestamp: now, result: .reply(reply))
        } catch {
            return .refused(error)
        }
    }

    package func draw() -> UInt64 { 4 }
    package var isOfCopy: Bool { false }
    package func allowUnloggedReply() {}
    package var isTurnLong: Bool { false }
    package func noteOverrun() {}
    package func verifyReadEntries() {}
    package func names(withPrefix prefix: [UInt8], in slot: Slot, after: [UInt8]?, countMax: Int) -> NamePage {
        NamePage(names: [], next: nil)
    }
    package func mark(of name: [UInt8], in slot: Slot) -> KeyMark? { nil }
    package func resume(at mark: KeyMark, in slot: Slot, withPrefix prefix: [UInt8]) -> [UInt8]? { nil }
    package func enter(_ database: Database) -> Bool { false }
    package func slotWithKeys(from start: Int, withPrefix prefix: [UInt8]) -> Slot? { nil }
    package func occupiedDatabases() -> Set<Database> { [] }
    package func keyCount(of database: Database) -> Int { 0 }
    package func randomName(of database: Database) -> [UInt8]? { nil }
    package var hasRoom: Bool { true }
    package func shortage(for write: Write) -> String? { nil }
    package func duplicate(_ head: Content, from source: Slot, to target: Slot) -> Content? { nil }
    package func undo(to mark: Draft.Mark) { draft.undo(to: mark) }
    package func memoryRefusal(in database: Database) -> String? { nil }
    package func evictionPolicy(of database: Database) -> EvictionPolicy { .noEviction }
    package func noteAccess(to entry: DraftEntry) {}
    package func touch(_ entry: DraftEntry) {}
    package func noteLookups(_ count: Int, misses: Int, in database: Database) {}
    package func use(of entry: DraftEntry) -> KeyUse { KeyUse(idleMilliseconds: 0, frequency: 0) }
    package var waiters: ((Wait.Line) -> Int)? { nil }
    package func keep(_ head: DraftEntry) -> UInt64 { 0 }
}
