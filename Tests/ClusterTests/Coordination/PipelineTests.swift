import TorcBase
import TorcProtocol
import TorcRequests
import TorcTestRandom
import XCTest

@testable import TorcCluster
@testable import TorcCoordination
@testable import TorcReplication

/// The commands of a pipeline as one list, borrowed or owned.
final class PipelineTests: XCTestCase {
    private var ring = DatabaseRing()
    private var token: UInt64 = 5_000

    /// Sends each pipeline on a connection of its own, all in one turn.
    /// - Returns: their tokens.
    private func send(_ pipelines: [[String]], to host: TestHost, isOwned: Bool, isWrite: Bool = true) -> [UInt64] {
        let tokens = pipelines.indices.map { token + UInt64($0) << 48 }
        token += 1
        ring.nodes.turn(host) { node in
            for (commands, token) in zip(pipelines, tokens) {
                var resp = RESPWriter(.two)
                for command in commands { resp.bulks(command.split(separator: " ").map { Array($0.utf8) }) }
                resp.output.bytes.withUnsafeBytes { bytes in
                    let list = CommandView(bytes, in: DatabaseRing.one, isWrite ? [.pipeline, .writes] : .pipeline)
                    let view = RequestView(
                        .command(list), slot: DatabaseRing.slot, key: .init(start: nil, count: 0), consistency: .quorum)
                    if isOwned {
                        node.coordinator.submit(view.operation, key: [], slot: view.slot, consistency: .quorum, token: token)
                    } else {
                        _ = [view].withUnsafeBufferPointer { node.coordinator.submitInPlace($0, token: token) { _, _ in true } }
                    }
                }
            }
        }
        return tokens
    }

    /// - Returns: the replies of each, and how many commands they stand for.
    private func run(_ pipelines: [[String]], isOwned: Bool = false, isWrite: Bool = true) -> [(text: String, count: Int)] {
        let host = ring.followers[0]
        return send(pipelines, to: host, isOwned: isOwned, isWrite: isWrite).map { token in
            guard let reply = ring.wait(for: { host.answers[token] }).flatMap({ PipelineReply($0) { _ in } }) else {
                return ("no reply", -1)
            }
            return (DatabaseRing.text(of: Outcome(reply: Array(reply.resp))), reply.count)
        }
    }

    func test_pipelinesOfOneTurn_shareAnEntry() throws {
        let position = try XCTUnwrap(ring.replica(at: ring.leader)).log.position
        XCTAssertEqual(run([["incr n", "get n", "incr n"], ["rpush l a", "incr n"]]).map(\.text), [":1 1 :2", ":1 :3"])
        XCTAssertEqual(ring.replica(at: ring.leader)?.log.position.sequence, position.sequence + 1)
    }

    func test_asyncDatabase_countsEachCommandAsAWriteThatItCanLose() {
        for isOwned in [false, true] {
            ring = DatabaseRing { $0.serving.alwaysAsync = DatabaseRing.one }
            let host = ring.followers[0]
            for member in ring.nodes.hosts { member.store.syncTime = { .seconds(1) } }
            let tokens = send(Array(repeating: Array(repeating: "incr n", count: 20), count: 80), to: host, isOwned: isOwned)
            ring.nodes.run(for: .milliseconds(100))
            let answered = 20 * tokens.count { host.answers[$0] != nil }
            XCTAssertTrue((800...1_024).contains(answered), "\(answered) writes are answered")
        }
    }

    func test_pipeline_endsBeforeACommandThatHasToRunAlone() {
        ring.run("setrange long 70000 x; setrange middling 20000 x; rpush list a; set n 0")
        for isOwned in [false, true] {
            for command in ["get long", "get middling", "incr list", "blpop none 1", "getset long y"] {
                let result = run([["incr n", command, "incr n"]], isOwned: isOwned)[0]
                XCTAssertEqual(result.count, 1, command)
                XCTAssertEqual(ring.run("get n; strlen long; set n 0"), "1 :70001 +OK", command)
            }
            XCTAssertEqual(run([["get long", "incr n"]], isOwned: isOwned)[0].count, 0)
            XCTAssertEqual(run([["incr list", "llen list"]], isOwned: isOwned)[0].count, 2)
            XCTAssertEqual(run([Array(repeating: "get middling", count: 20)], isOwned: isOwned, isWrite: false)[0].count, 14)
        }
    }

    func test_anyPipeline_hasTheRepliesAndEffectsOfItsCommandsOneByOne() {
        let long = String(repeating: "v", count: 3_000)
        let samples = [
            "incr K", "append K \(long)", "get K", "del K", "rpush K \(long) a", "lpop K", "lrange K 0 -1", "hset K f \(long)",
            "hgetall K", "rename K b", "mset K 1 b 2", "lmove K b left right", "type K", "zadd K 1 a nan b",
        ]
        let dump = "dump a; dump b; dump c; flushdb"
        for round in 0..<20 {
            let commands = (0..<60).map { _ in
                samples.randomElement(using: &testRandom)!.replacing(
                    "K", with: ["a", "b", "c"].randomElement(using: &testRandom)!)
            }
            let expected = (commands.map { ring.run($0) }.joined(separator: " "), ring.run(dump))
            var (rest, replies) = (commands[...], [String]())
            while let first = rest.first {
                let (text, count) = run([Array(rest)], isOwned: round % 2 == 0)[0]
                replies.append(count == 0 ? ring.run(first) : text)
                rest = rest.dropFirst(max(count, 1))
            }
            XCTAssert((replies.joined(separator: " "), ring.run(dump)) == expected, "round \(round)")
        }
    }
}
