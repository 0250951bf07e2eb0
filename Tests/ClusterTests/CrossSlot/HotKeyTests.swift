import TorcBase
import TorcModel
import TorcRequests
import XCTest

@testable import TorcCluster
@testable import TorcCoordination
@testable import TorcReplication

/// Many transactions on few keys of several shards, on five whole nodes in virtual time.
final class HotKeyTests: XCTestCase {
    private static let accounts = (0..<16).map { "account:\($0)" }

    private func makeRing(_ change: (inout NodeSettings) -> Void = { _ in }) -> DatabaseRing {
        DatabaseRing(count: 5, slots: [DatabaseRing.slot] + Self.accounts.map(slot)) {
            $0.layout = .auto
            change(&$0)
        }
    }

    private func slot(_ key: String) -> Slot { Slot(key: Array(key.utf8)) }

    /// A WATCH sends it down the general route.
    private func send(
        _ text: String, watching key: String? = nil, at version: Version? = nil, in ring: DatabaseRing, to host: TestHost
    ) -> () -> Outcome? {
        guard case .procedure(var procedure) = ring.commands(text, in: .zero) else { return { nil } }
        procedure.spansSlots = true
        if let key {
            let condition: Expectation = version.map { .version($0) } ?? .absent
            procedure.expectations = [KeyedWrite(key: Array(key.utf8), write: Write(.read, if: condition, for: .kept))]
            procedure.watchedAt = [.zero]
        }
        return ring.send(
            .procedure(procedure), in: slot(String(text.split(separator: " ")[1].split(separator: ";")[0])), to: host)[0]
    }

    /// Each client sends its next transfer as soon as it has the reply.
    private func longestWait(in ring: DatabaseRing, clients: Int, for span: Duration) -> Duration {
        var (random, longest, end) = (Random(seed: 1), Duration.zero, ring.nodes.now + span)
        func transfer(by client: Int) -> (since: Instant, answer: () -> Outcome?) {
            let first = Int(random.next() % 16)
            let (from, to) = (Self.accounts[first], Self.accounts[(first + 1 + Int(random.next() % 15)) % 16])
            let host = ring.nodes.hosts[client % 5]
            return (
                ring.nodes.now,
                send("decr \(from);incr \(to)", watching: client % 2 == 0 ? "{\(from)}x" : nil, in: ring, to: host)
            )
        }
        var open = (0..<clients).map(transfer)
        while ring.nodes.now < end {
            ring.nodes.run(for: .milliseconds(10))
            for client in open.indices {
                longest = max(longest, ring.nodes.now.since(open[client].since))
                guard let outcome = open[client].answer() else { continue }
                XCTAssertNotNil(outcome.procedureReply, "\(outcome)")
                open[client] = transfer(by: client)
            }
        }
        return longest
    }

    func test_clients_onHotKeys_areAnsweredWellBeforeLibrariesResend() {
        XCTAssertLessThan(longestWait(in: makeRing(), clients: 500, for: .seconds(10)), .seconds(3))
        #if DEFECTS
            let ring = makeRing { $0.replication.defect = .splitContendedGroups }
            XCTAssertGreaterThan(longestWait(in: ring, clients: 500, for: .seconds(10)), .seconds(5))
        #endif
    }

    func test_group_staysTogether_whenOneOfItsClientsGivesUp() throws {
        let ring = makeRing()
        let (a, b, host) = (Self.accounts[0], Self.accounts[1], ring.nodes.hosts[0])
        let coordinator = try XCTUnwrap(host.node?.coordinator)
        var procedure = Procedure(
            ["incr", "decr"].map { RESPCommand([Array($0.utf8), Array(($0 == "incr" ? a : b).utf8)]) }, in: .zero, .two,
            isWrite: true)
        // A suspect script takes the general route.
        (procedure.spansSlots, procedure.lossesMax) = (true, 1)
        let tokens = (1...20).map { UInt64($0) << 48 }
        ring.nodes.turn(host) { _ in
            for token in tokens {
                coordinator.submit(.procedure(procedure), key: [], slot: slot(a), consistency: .quorum, token: token)
            }
            coordinator.abandonRequests(before: [tokens[5] + 1])
        }
        XCTAssertTrue(ring.nodes.run(until: { tokens.allSatisfy { host.answers[$0] != nil } }))
        XCTAssertEqual(host.answers[tokens[5]], .abandoned)
        XCTAssertEqual(DatabaseRing.text(of: host.answers[tokens[19]]), ":19 :-19")
        XCTAssertLessThanOrEqual(coordinator.crossSlot.counts.runs, 4)
    }

    func test_watch_inASharedTransaction_seesTheWritesOfEarlierOnes() {
        let ring = makeRing()
        let (a, b, host) = (Self.accounts[0], Self.accounts[1], ring.nodes.hosts[0])
        let fields = (0..<2_000).map { " field\($0) old" }.joined()
        guard case .written(let version, _, _) = ring.ask(ring.commands("hset {\(b)}h\(fields)", in: .zero), in: slot(b)) else {
            return XCTFail("not written")
        }
        let runs = host.node?.coordinator.crossSlot.counts.runs ?? 0
        let answers = [
            send("incr \(a);incr \(b)", watching: "{\(a)}x", in: ring, to: host),
            send("incr \(a);set {\(b)}gone 1;del {\(b)}gone", watching: "{\(b)}h", at: version, in: ring, to: host),
            send("incr \(a)", watching: "{\(b)}gone", in: ring, to: host),
            send("incr \(a);hset {\(b)}h field7 new", watching: "{\(b)}h", at: version, in: ring, to: host),
            send("incr \(a)", watching: "{\(b)}h", at: version, in: ring, to: host),
            send("incr \(a)", watching: b, in: ring, to: host),
            send("incr \(a);incr \(b)", watching: "{\(b)}x", in: ring, to: host),
        ]
        let replies = answers.map { answer in
            if case .aborted = ring.wait(for: answer) { "aborted" } else { DatabaseRing.text(of: answer()) }
        }
        XCTAssertEqual(replies, [":1 :1", ":2 +OK :1", "aborted", ":3 :0", "aborted", "aborted", ":4 :2"])
        XCTAssertLessThan((host.node?.coordinator.crossSlot.counts.runs ?? 0) - runs, 7, "they have run together")
    }
}
