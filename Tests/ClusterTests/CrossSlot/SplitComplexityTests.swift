import TorcModel
import TorcRequests
import TorcTestSupport
import XCTest

@testable import TorcRedis

/// Runs every command on a split ring, inside a transaction across shards, and counts the bytes between the nodes.
final class SplitComplexityTests: XCTestCase {
    private static let size = 9_600
    /// Less than the smallest collection of that size takes.
    private static let bytesOfFewPages = 96 << 10
    private static let stored = [
        "string", "string2", "zeros", "whole", "number", "visitors", "list", "list2", "set", "set2", "fewset", "zset", "zset2",
        "fewzset",
        "words", "hash", "timed", "places", "stream",
    ]
    private static let bystanders = (0..<6).map { "other\($0)" }

    private let ring = SplitRing(keys: stored + ["new", "visitors2"] + bystanders)

    /// A copy of each key is kept in its slot.
    private func makeKeys() {
        let setup = CommandSamples.setup(size: Self.size) + ["set whole " + String(repeating: "w", count: Self.size * 125)]
        var rest = setup[...]
        while let first = rest.first {
            let batch = rest.prefix(500).prefix { $0 == first || $0.hasPrefix("xadd") && first.hasPrefix("xadd") }
            var procedure = ring.transaction(batch.joined(separator: ";"))
            procedure.spansSlots = false
            XCTAssertNotNil(ring.run(procedure, from: keys(of: first)[0])?.procedureReply, String(first.prefix(20)))
            rest = rest.dropFirst(batch.count)
        }
        for key in Self.stored { XCTAssertEqual(ring.run("copy \(key) {\(key)}saved"), ":1") }
    }

    private func keys(of line: String) -> [String] {
        let command = RESPCommand(line.split(separator: " ").map { Array($0.utf8) })
        return CommandTable.find(command)?.keys(of: command).map { String(decoding: $0, as: UTF8.self) } ?? []
    }

    private func size(of key: String) -> Int { Int(ring.run("memory usage \(key)", from: key, isWrite: false).dropFirst()) ?? 0 }

    /// Restores the keys that the command has replaced or removed.
    /// - Returns: the bytes between the nodes, and the size of the reply.
    private func cost(of line: String, beside other: String) -> (sent: Int, reply: Int) {
        let sizes = keys(of: line).map { (key: $0, size: size(of: $0)) }
        var reply = ""
        let sent = ring.bytes { reply = ring.run("\(other); \(line)") }
        XCTAssertFalse(reply.contains(" -ERR") || reply.hasPrefix("Optional"), "\(line): \(reply.prefix(100))")
        // Later samples need an integer, and low stream ids.
        let isSpoiled = line.hasPrefix("incrbyfloat") || line.hasPrefix("xadd")
        for (key, before) in sizes where isSpoiled || abs(size(of: key) - before) > before / 2 {
            ring.run(Self.stored.contains(key) ? "copy {\(key)}saved \(key) replace" : "del \(key)")
            ring.ring.nodes.run(for: .milliseconds(300))
        }
        return (sent, reply.utf8.count)
    }

    func test_bytesBetweenNodes_followWhatACommandChangesAndReplies() {
        makeKeys()
        let pair = ring.choose(from: Self.bystanders, areTogether: false)
        let linear = CommandSamples.lines(CommandSamples.linearReads)
        // The first makes a bundle, and the second takes the general route.
        for other in ["mset \(pair[0]) 1 \(pair[1]) 1", "copy \(pair[0]) \(pair[1]) replace"] {
            for sample in CommandSamples.lines(CommandSamples.constant) + linear {
                let line = sample.replacing("#", with: "1").replacing("@", with: "\(Self.size / 2)")
                let (sent, reply) = cost(of: line, beside: other)
                var limit = Self.bytesOfFewPages + 5 * reply
                // These need all of each operand.
                if linear.contains(sample), Set(keys(of: line)).count > 1 { limit += 100 * Self.size }
                XCTAssertLessThanOrEqual(sent, limit, "\(other); \(line)")
            }
        }
    }
}
