import TorcEngine
import TorcModel
import XCTest

final class FieldTimerTests: XCTestCase {
    private let slot: Slot = Slot(key: Array("db1".utf8))
    private var table: [[UInt8]: Entry] = [:]

    private func hash(expiringAt time: UInt8) -> Content {
        .collection([CollectionHead.Kind.hash.rawValue | CollectionHead.expiringFieldsBit, time, 0, 0, 0, 0, 0, 0, 0])
    }

    /// Writes without reading, and returns the time of each timer by the name of its key. Nil deletes a key.
    private func write(_ changes: [[UInt8]: Content?]) -> [[UInt8]: UInt64?] {
        let draft = Draft { entry, draft in if let found = self.table[Array(entry.name)] { draft.fill(entry, with: found) } }
        draft.begin(Version(epoch: 1, sequence: 1), in: slot, at: Timestamp(milliseconds: 10))
        for (name, content) in changes {
            draft.make(LogEntry.KeyedChange(key: name, change: content.map { .set($0, expiry: nil) } ?? .delete))
        }
        draft.updateTimers()
        draft.forEachChanged { table[Array($0.name)] = draft.copy(of: $0) }
        let timers = table.filter { Space(of: $0.key, in: slot) == .timers }
        return Dictionary(
            uniqueKeysWithValues: timers.map { (FieldTimer.owner(of: $0.key, in: slot), $0.value.expiry?.milliseconds) })
    }

    func test_updateTimers_followsTheHeadsOfBothDatabasesOfASlot() {
        let (zero, one) = (Array("db1".utf8), Database(number: 1).name(of: Array("db1".utf8)))
        XCTAssertEqual(write([zero: hash(expiringAt: 20), one: hash(expiringAt: 30)]), [zero: 20, one: 30])
        XCTAssertEqual(write([zero: hash(expiringAt: 5)]), [zero: 5, one: 30])
        XCTAssertEqual(write([zero: .plain([1])]), [one: 30])
        XCTAssertEqual(write([one: nil]), [:])
    }

    func test_updateTimers_stagedHead_getsNone() {
        XCTAssertEqual(write([Space.staged.name(of: [1, 2], in: slot): hash(expiringAt: 20)]), [:])
    }
}
