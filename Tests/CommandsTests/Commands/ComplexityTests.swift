import TorcBase
import TorcEngine
import TorcModel
import TorcProtocol
import TorcRedis
import TorcTestSupport
import XCTest

@testable import TorcCommands

/// Runs every command on small and large values, and compares what it costs with the complexity that Redis documents for it.
final class ComplexityTests: XCTestCase {
    private static let (smallSize, largeSize) = (600, 9_600)
    private static let repetitions = 40

    /// These need a shard, or a payload. Their cost is that of one write of the whole value.
    private static let wholeValueCommands: Set = ["copy", "move", "swapdb", "restore", "restore-asking"]

    private struct Cost: CustomStringConvertible {
        var steps = 0
        var readBytes = 0
        var memoryBytes = 0
        var loggedBytes = 0

        var description: String { "\(steps) steps, \(readBytes) B read, \(memoryBytes) B of memory, \(loggedBytes) B logged" }
    }

    private func makeSlot(size: Int) -> OneSlot {
        let slot = OneSlot()
        slot.plainStringBytesMax = Limits.largeValueBytes
        _ = slot.run([Array("set".utf8), Array("whole".utf8), [UInt8](repeating: 7, count: size * 125)])
        for line in CommandSamples.setup(size: size) { XCTAssertFalse(slot.run(line).hasPrefix("-"), String(line.prefix(20))) }
        return slot
    }

    /// Runs the line as a script would, and keeps none of its changes.
    private func cost(of line: String, times: Int, in slot: OneSlot, size: Int) -> Cost {
        let (context, draft) = (slot.context, slot.context.draft)
        slot.begin()
        (draft.patchBytesMin, context.stepsPerLook, context.random) = (256, 1 << 40, Random(seed: 1))
        let start = draft.mark()
        for number in 1...times {
            let mark = draft.mark()
            let text = line.replacing("#", with: "\(number)").replacing("@", with: "\(size / 2 + number)")
            do { try slot.perform(text) } catch { XCTFail("\(text): \(error)") }
            draft.forget(mark, within: start)
        }
        draft.noteGarbage()
        var writer = ByteWriter()
        writer.write(LogEntry(draft, request: RequestID(origin: 1, number: 1), key: [], answer: BriefAnswer()).logged)
        return Cost(
            steps: (1 << 40) - context.stepsLeft, readBytes: slot.copiedBytes, memoryBytes: draft.memoryBytes,
            loggedBytes: writer.count)
    }

    func test_everyCommand_hasALine() {
        let listed = [CommandSamples.constant, CommandSamples.linearReads, CommandSamples.linearWrites, CommandSamples.renames]
            .flatMap(CommandSamples.lines).map {
                String($0.prefix { $0 != " " })
            }
        XCTAssertEqual(Set(Handlers.all.keys).subtracting(listed), Self.wholeValueCommands)
    }

    func test_cost_growsNoFasterThanRedisDocuments() {
        let (small, large) = (makeSlot(size: Self.smallSize), makeSlot(size: Self.largeSize))
        for line in CommandSamples.lines(CommandSamples.constant) + CommandSamples.lines(CommandSamples.renames) {
            for times in line.hasPrefix("rename ") ? [1] : [1, Self.repetitions] {
                // A tree gains a level or two, and each command may read or split a page more.
                let base = cost(of: line, times: times, in: small, size: Self.smallSize)
                let limit = Cost(
                    steps: 3 * base.steps + 100 * times, readBytes: 3 * base.readBytes + 8_192 * times,
                    memoryBytes: 3 * base.memoryBytes + 65_536 + 8_192 * times, loggedBytes: 3 * base.loggedBytes + 1_024 * times)
                check(cost(of: line, times: times, in: large, size: Self.largeSize), limit, "\(times) × \(line)")
            }
        }
        // A string has 125 bytes for each element of a collection.
        var limit = Cost(steps: 150 * Self.largeSize, readBytes: 300 * Self.largeSize, memoryBytes: 600 * Self.largeSize)
        for (lines, loggedBytes) in [(CommandSamples.linearReads, 600), (CommandSamples.linearWrites, 150 * Self.largeSize)] {
            limit.loggedBytes = loggedBytes
            for line in CommandSamples.lines(lines) {
                check(cost(of: line, times: 1, in: large, size: Self.largeSize), limit, line)
            }
        }
    }

    private func check(_ cost: Cost, _ limit: Cost, _ what: String) {
        let counts = [\Cost.steps, \.readBytes, \.memoryBytes, \.loggedBytes]
        XCTAssertTrue(counts.allSatisfy { cost[keyPath: $0] <= limit[keyPath: $0] }, "\(what): \(cost); the limit is \(limit)")
    }
}
