import TorcBase
import TorcModel
import TorcRequests
import XCTest

final class CommandBundleTests: XCTestCase {
    private let script = Script(
        sha: Array(repeating: 0x61, count: Script.shaBytes), text: Array("return 1".utf8), isReadOnly: false)

    private func add(_ text: String, slot: Int, writes: Bool = false, script: Script? = nil, to bundle: inout CommandBundle) {
        Array(text.utf8).withUnsafeBytes {
            bundle.append(CommandView($0, script: script, in: .zero, writes ? .writes : []), in: Slot(slot)!)
        }
    }

    private func addSplit(_ merge: CommandBundle.Merge, keyCount: Int, to bundle: inout CommandBundle) {
        bundle.append(keyCount: keyCount, merge) { index, add in
            Array("key".utf8).withUnsafeBytes { add(CommandView($0, in: .zero, []), Slot(index)!) }
        }
    }

    private func replies(of bundle: CommandBundle, from parts: [String]) -> [String]? {
        var parts = parts[...]
        guard var reply = bundle.reply(from: { _ in parts.popFirst().map { ArraySlice($0.utf8) } }) else { return nil }
        return Array(AnyIterator { reply.next { _ in }.map { String(decoding: $0, as: UTF8.self) } })
    }

    func test_replies_ofSplitCommands_areMerged() {
        var bundle = CommandBundle()
        addSplit(.values, keyCount: 2, to: &bundle)
        add("get", slot: 1, to: &bundle)
        addSplit(.sum, keyCount: 3, to: &bundle)
        addSplit(.ok, keyCount: 2, to: &bundle)
        let parts = ["*1\r\n$1\r\na\r\n", "*1\r\n$-1\r\n", "-ERR\r\n", ":1\r\n", ":0\r\n", ":1\r\n", "+OK\r\n", "+OK\r\n"]
        XCTAssertEqual(replies(of: bundle, from: parts), ["*2\r\n$1\r\na\r\n$-1\r\n", "-ERR\r\n", ":2\r\n", "+OK\r\n"])
        XCTAssertNil(replies(of: bundle, from: parts.dropLast()))
    }

    func test_rollBack_restoresAllThatWasKnown() {
        var bundle = CommandBundle()
        add("get", slot: 1, to: &bundle)
        let (before, savepoint) = (bundle, bundle.savepoint)
        add("set", slot: 2, writes: true, to: &bundle)
        XCTAssertTrue(bundle.isWrite && bundle.spansSlots)
        bundle.rollBack(to: savepoint)
        XCTAssertEqual(bundle.commands, before.commands)
        XCTAssertEqual(
            [bundle.isWrite, bundle.spansSlots, bundle.replyCount == 1, bundle.slots == before.slots], [false, false, true, true])
    }

    func test_anchor_canMoveToTheLastWrite() {
        var bundle = CommandBundle()
        for (slot, writes) in [false, true, true, false].enumerated() { add("c", slot: slot, writes: writes, to: &bundle) }
        bundle.anchorAtLastWrite()
        XCTAssertEqual(bundle.anchor, 2)
    }

    func test_steps_areReadBackAsWritten_andNoDamageTraps() throws {
        var bundle = CommandBundle()
        add("eval", slot: 16_383, writes: true, script: script, to: &bundle)
        addSplit(.ok, keyCount: 2, to: &bundle)
        let id = RequestID(origin: 3, number: 4)
        var part = BundleStep.Part(of: TransactionID(startedAt: Timestamp(milliseconds: 5), request: id), in: 6)
        var watching = Procedure([], in: .zero, .two, isWrite: true)
        (watching.expectations, watching.watchedAt) = (
            [KeyedWrite(key: [1], write: Write(.read, if: .absent, for: .kept))], [.zero]
        )
        (part.commands, part.watches, part.keptAnswer) = (bundle.commands, watching.watchedKeys, [8])
        (part.events, part.attempt) = ([NameEvent(kind: .expired, name: [2], slot: Slot(3))], RequestID(origin: 3, number: 9))
        let steps: [BundleStep] = [
            .run(part, isShared: true), .validate(id), .release(id), .prepare(part, participants: bundle.slots, cut: 7),
            .commit(id, forgetting: [id]), .abort(id), .forget([id, id]), .inquire(id), .read(part),
        ]
        for step in steps {
            var writer = ByteWriter()
            writer.write(step)
            var reader = ByteReader(writer.bytes)
            XCTAssertEqual(try BundleStep(from: &reader), step)
            for index in writer.bytes.indices {
                var bytes = writer.bytes
                bytes[index] ^= 0xFF
                var reader = ByteReader(bytes)
                if case .run(let damaged, _)? = try? BundleStep(from: &reader) { damaged.commands.forEach { _ in true } }
            }
        }
    }
}
