import TorcModel
import TorcRequests
import XCTest

@testable import TorcCluster
@testable import TorcReplication
@testable import TorcServing

/// GETs and operations of JSON and HTTP on paged strings.
final class JoinedReadTests: XCTestCase {
    private static let (short, long) = (70_000, 4_200_000)
    private let slot = DatabaseRing.slot
    private var ring: DatabaseRing!

    /// The string is zeros and an "x".
    private func makeRing(length: Int) {
        ring = DatabaseRing {
            $0.layout = .oneShard
            $0.serving.slice = .passes(200)
        }
        ring.run("setrange k \(length - 1) x")
        ring.nodes.run(for: .milliseconds(200))
        XCTAssertEqual(ring.leader.store.entry(in: slot, key: key)?.isCollection, true)
    }

    private var key: [UInt8] { ring.name("k") }

    /// The length of the value that it shows, and its end.
    private func summary(_ outcome: Outcome?) -> String {
        let entry: Entry? =
            switch outcome {
            case .found(let entry), .conflict(.entry(let entry)), .written(_, _, .old(.entry(let entry))): entry
            case .answer(.entries(let entries)), .answer(.entriesAt(let entries, _)): entries.last ?? nil
            default: nil
            }
        guard let entry, !entry.isCollection else { return String(String(describing: outcome).prefix(100)) }
        return "\(entry.value.count) \(String(decoding: entry.value.suffix(3).filter { $0 != 0 }, as: UTF8.self))"
    }

    func test_read_atEveryNodeAndLevel_showsTheValue() {
        makeRing(length: Self.short)
        let reads: [TorcRequests.Operation] = [
            .get, .query(.entries([ring.name("none"), key])), .query(.entriesSince([key], .zero)),
        ]
        for host in ring.nodes.hosts {
            for level in [Consistency.one, .quorum] {
                for read in reads { XCTAssertEqual(summary(ring.ask(read, key: key, at: level, to: host)), "70000 x") }
                var token: UInt64 = 5_000_000
                while host.answers[token] != nil { token += 1 }
                ring.nodes.turn(host) { _ in host.take([(key, nil)], in: slot, at: level, token: token) }
                XCTAssertEqual(summary(ring.wait { host.answers[token] }), "70000 x")
            }
        }
    }

    func test_longRead_isALongCommand_andKeepsItsPlaceInAPipeline() {
        makeRing(length: Self.long)
        let (before, after) = (ring.commands("append k a"), ring.commands("append k b"))
        let answers = ring.send(before, .get, after, .get, key: key, to: ring.followers[0])
        XCTAssertTrue(ring.nodes.run(until: { ring.leader.node?.service.lockTable.longCommands.first?.isRunning == true }))
        XCTAssertEqual([1, 3].map { summary(ring.wait(for: answers[$0])) }, ["4200001 xa", "4200002 xab"])
        XCTAssertEqual(summary(ring.ask(.get, key: key, at: .one, to: ring.followers[0])), "4200002 xab")
    }

    func test_copyWithAPageAheadOfItsLog_leavesTheReadToTheLeader() throws {
        makeRing(length: Self.short)
        let follower = ring.followers[0]
        let (name, page) = try XCTUnwrap(follower.store.table(of: slot).first { $0.value.value.last == UInt8(ascii: "x") })
        let later = Version(rawValue: page.version.rawValue + 9)
        follower.store.put(
            Entry(value: page.value.map { _ in 0x79 }, version: later, timestamp: page.timestamp, expiry: nil), key: name,
            in: slot)
        XCTAssertEqual(summary(ring.ask(.get, key: key, at: .one, to: follower)), "70000 x")
    }

    func test_operations_seeTheValue() {
        makeRing(length: Self.short)
        func ask(_ write: Write) -> Outcome? { ring.ask(.write(write), key: key, to: ring.followers[0]) }
        XCTAssertEqual(summary(ask(Write(.set([1]), if: .absent, for: .kept))), "70000 x")
        XCTAssertEqual(summary(ask(Write(.set([1]), if: .value([2]), for: .kept))), "70000 x")
        guard case .written(_, _, .number(70_001)) = ask(Write(.append([0x61]), for: .kept)) else { return XCTFail("no length") }
        let swap = Write(
            .set([0x62]), if: .value([UInt8](repeating: 0, count: 69_999) + [0x78, 0x61]), for: .kept, answersOld: true)
        XCTAssertEqual(summary(ask(swap)), "70001 xa")
        ring.nodes.run(for: .seconds(3))
        XCTAssertEqual(ring.nodes.hosts.map { ring.replica(at: $0)?.tally.spaces.pages }, [0, 0, 0])
    }

}
