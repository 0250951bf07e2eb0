import TorcModel
import XCTest

@testable import TorcCluster
@testable import TorcServing

/// Rings in which a clock is wrong by hours or years: what a ttl means then.
final class ClockTests: XCTestCase {
    private static let year: Int64 = 365 * 86_400_000
    private static let hour: Int64 = 3_600_000
    private static let ttl: UInt64 = 30_000

    private var nodes = TestNodes()

    /// One node leads all slots or some; each is asked.
    private func writeAll(through host: TestHost, ttl: UInt64 = ttl, line: UInt = #line) {
        for key in TestNodes.keys {
            guard case .written = nodes.ask(host, .set(value: key, ttlMilliseconds: ttl), key) else {
                return XCTFail("a key is not written", line: line)
            }
        }
    }

    private func count(at host: TestHost, _ consistency: Consistency = .quorum) -> Int {
        TestNodes.keys.count { if case .found = nodes.ask(host, .get, $0, at: consistency) { true } else { false } }
    }

    private func assertAllAreThere(_ what: String = "", line: UInt = #line) {
        for host in nodes.hosts where host.isRunning {
            for level in [Consistency.quorum, .one] {
                XCTAssertEqual(count(at: host, level), TestNodes.keys.count, "\(host.id) at \(level) \(what)", line: line)
            }
        }
    }

    private func assertAllGo(line: UInt = #line) {
        for host in nodes.hosts where host.isRunning { XCTAssertEqual(count(at: host), 0, "\(host.id)", line: line) }
        let areGone = nodes.run(
            until: { self.nodes.hosts.allSatisfy { ($0.node?.service.status().keys ?? 0) == 0 } }, within: .seconds(5))
        XCTAssertTrue(areGone, "they are not removed", line: line)
    }

    /// Whichever node leads a slot: each in turn has the wrong clock, and each key is written and read through each.
    func test_ttl_oneOfThreeClocksWrong_isWhatItIsToTheOthers() {
        for (number, error) in [Self.year, -Self.year, Self.hour].enumerated() {
            nodes = TestNodes()
            let ring = nodes.makeRing(3)
            ring[number].clockError = error
            writeAll(through: ring[0])
            nodes.run(for: .seconds(10))
            assertAllAreThere("\(error)")
            nodes.run(for: .seconds(21))
            assertAllGo()
        }
    }

    /// The nodes that had the right time are gone but for one, and slots change hands.
    func test_ttl_takenOverByANodeWithAWrongClock_goesOn() {
        let ring = nodes.makeRing(3)
        ring[1].clockError = Self.year
        ring[2].clockError = 0
        writeAll(through: ring[0])
        nodes.kill(ring[0])
        XCTAssertTrue(nodes.run(until: { self.count(at: ring[2]) == TestNodes.keys.count }, within: .seconds(10)))
        assertAllAreThere()
    }

    /// It hears the others before it leads anything, also where a slot has it alone.
    func test_ttl_nodeWithAWrongClockStartsAgain_goesOn() throws {
        for replicas in [1, 3] {
            nodes = TestNodes()
            let first = nodes.found(TestNodes.settings(1, replicas: replicas))
            for number in 2...3 { nodes.join(TestNodes.settings(number, replicas: replicas), through: first) }
            XCTAssertTrue(nodes.run(until: { nodes.hosts.allSatisfy { $0.readyIn != nil } && nodes.areAtRest(nodes.hosts) }))
            writeAll(through: first, ttl: 3_600_000)
            for host in nodes.hosts {
                host.clockError = Self.year
                nodes.kill(host)
                let again = try nodes.restart(host)
                XCTAssertTrue(nodes.run(until: { again.readyIn != nil && nodes.areAtRest(nodes.hosts) }))
                assertAllAreThere("\(replicas) replicas, \(host.id)")
                // The others hear that in their next round.
                again.clockError = 0
                nodes.run(for: .seconds(6))
            }
        }
    }

    func test_ttl_secondNodeJoinsWithAWrongClock_goesOnByTheFirst() {
        for error in [Self.year, -Self.year] {
            nodes = TestNodes()
            let first = nodes.makeRing(1)[0]
            writeAll(through: first)
            let second = nodes.join(TestNodes.settings(2), through: first, clockError: error)
            XCTAssertTrue(nodes.run(until: { second.readyIn != nil }))
            assertAllAreThere("\(error)")
            writeAll(through: second)
            nodes.run(for: .seconds(20))
            assertAllAreThere("\(error)")
            nodes.run(for: .seconds(11))
            assertAllGo()
        }
    }

    // MARK: What operators hear

    func test_notices_clockWrongForAWhile_oneWhenItBeginsAndOneWhenItEnds() {
        let ring = nodes.makeRing(3)
        func lines(_ host: TestHost) -> [String] { host.notices.filter { $0.contains("clock") } }
        ring[2].clockError = 2 * Self.hour + 180_000
        nodes.run(for: .seconds(12))
        XCTAssertEqual(lines(ring[2]).count, 1)
        XCTAssertTrue(
            lines(ring[2])[0].hasPrefix("this node's clock is 2 h 3 min ahead of the others: check NTP"), lines(ring[2])[0])
        XCTAssertEqual(
            ring[2].node?.status().notes.warnings, ["its clock is 2 h 3 min ahead of the others: check NTP there"])
        ring[2].clockError = 3
        nodes.run(for: .seconds(12))
        XCTAssertEqual(lines(ring[2]).dropFirst(), ["this node's clock is right again; it was 2 h 3 min ahead of the others"])
        XCTAssertEqual(lines(ring[0]) + lines(ring[1]), [])
        XCTAssertEqual(ring[2].node?.status().notes.warnings, [])
    }
}
