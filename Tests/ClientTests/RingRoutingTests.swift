import Synchronization
import TorcModel
import XCTest

@testable import TorcClient

/// Where requests go, on servers that answer as a ring does.
final class RingRoutingTests: XCTestCase {
    /// With this timeout, a request that waits for half of it misses the test's deadline.
    private static let never = Duration.seconds(3_600)

    private var rings: [FakeRing] = []

    override func tearDown() {
        for ring in rings { ring.stop() }
        rings = []
    }

    /// Server 0 leads the slots of the lower half, server 1 the others, and any further ones none.
    private func ring(_ count: Int = 2) throws -> FakeRing {
        let ring = try FakeRing(count) { $0.index < Slot.count / 2 ? 0 : 1 }
        rings.append(ring)
        return ring
    }

    /// Told of server 0 only. It learns what the ring is with its requests alone.
    private func client(_ ring: FakeRing, timeout: Duration = .seconds(10)) throws -> TorcClient {
        let hour = Duration.seconds(3600)
        return try TorcClient(
            servers: [ring.servers[0].address], options: ClientOptions(timeout: timeout, learnDelay: hour, learnInterval: hour))
    }

    /// So many keys that a server leads.
    private func keys(_ count: Int, of server: Int) -> [String] {
        let all = (0..<10 * count + 100).map { "key\($0)" }
        return Array(all.filter { (Slot(key: Array($0.utf8)).index < Slot.count / 2 ? 0 : 1) == server }.prefix(count))
    }

    /// Asks until requests for server 1 go there.
    private func meet(_ ring: FakeRing, _ client: TorcClient) async throws {
        let key = keys(1, of: 1)[0]
        let deadline = ContinuousClock.now + .seconds(10)
        while ring.servers[1].lines.isEmpty {
            guard ContinuousClock.now < deadline else { return XCTFail("it never went to the leader") }
            _ = try await client.get(key)
        }
    }

    /// Begins to read the keys, one after the other. The expectation is fulfilled once each has had its own name as its value.
    private func read(_ keys: [String], with client: TorcClient, consistency: TorcConsistency = .quorum) -> XCTestExpectation {
        let answered = expectation(description: "the reads are answered")
        Task {
            for key in keys {
                let value = try await client.get(key, consistency: consistency)
                XCTAssertEqual(value?.text, key)
            }
            answered.fulfill()
        }
        return answered
    }

    func test_keys_goToTheirLeaders() async throws {
        let ring = try ring()
        let client = try client(ring)
        try await meet(ring, client)
        let before = ring.servers.map(\.lines.count)
        for (zero, one) in zip(keys(50, of: 0), keys(50, of: 1)) {
            let value = try await client.get(one)
            XCTAssertEqual(value?.text, one)
            try await client.set(zero, "v")
        }
        XCTAssertEqual(ring.servers.map(\.lines.count), before.map { $0 + 50 })
        XCTAssertEqual(ring.questions, 1)
    }

    func test_keysOfADatabase_goToItsLeader_andToWhoFollowsASilentOne() async throws {
        let slot = try XCTUnwrap(TorcSlot(database: 7)).number
        let ring = try FakeRing(2) { $0.index == slot ? 1 : 0 }
        rings.append(ring)
        let hour = Duration.seconds(3600)
        let options = ClientOptions(timeout: .seconds(10), learnDelay: hour, learnInterval: hour, database: 7)
        let client = try TorcClient(servers: [ring.servers[0].address], options: options)
        try await meet(ring, client)
        let before = ring.servers[0].lines.count
        for key in keys(20, of: 0) { try await client.set(key, "v") }
        XCTAssertEqual(ring.servers[0].lines.count, before)
        XCTAssertEqual(ring.servers[1].lines.last?.hasPrefix(#"{"type":"SET","database":7,"#), true)
        ring.change { state in
            state.faults[1] = { _ in .ignore }
            state.leaders[slot] = 0
        }
        let value = try await client.get("k")
        XCTAssertEqual(value?.text, "k")
        XCTAssertThrowsError(try TorcClient(servers: [ring.servers[0].address], options: ClientOptions(database: 256)))
    }

    func test_singleRequest_asksForNothingElse() async throws {
        let ring = try ring()
        let client = try client(ring)
        _ = try await client.get("key")
        XCTAssertEqual(ring.questions, 0)
        XCTAssertEqual(ring.servers[0].lines.count, 1)
    }

    func test_leaderChanges_nextRequestGoesToTheNewOne() async throws {
        let ring = try ring()
        let client = try client(ring)
        try await meet(ring, client)
        let key = keys(2, of: 0)[1]
        ring.change { $0.leaders[Slot(key: Array(key.utf8)).index] = 1 }
        let before = ring.servers.map(\.lines.count)
        for _ in 0..<3 { _ = try await client.get(key) }
        XCTAssertEqual(ring.servers.map(\.lines.count), [before[0] + 1, before[1] + 2], "one hop, and no more")
    }

    func test_leaderThatCannotBeReached_isServedByTheOthers() async throws {
        let ring = try ring()
        ring.servers[1].stop()
        let client = try client(ring)
        // If each read waited for the next attempt to connect, they would take minutes.
        await fulfillment(of: [read(keys(200, of: 1), with: client)], timeout: 20)
        XCTAssertEqual(ring.servers[0].lines.count, 200)
    }

    func test_anotherNodeAtTheLeadersAddress_getsNoRequest() async throws {
        let ring = try ring()
        ring.change { $0.names[1] = "a node of another ring" }
        let client = try client(ring)
        for key in keys(200, of: 1) { _ = try await client.get(key) }
        XCTAssertEqual(ring.servers[1].lines, [])
    }

    /// The address is good within the ring; for this client it is somebody else's.
    func test_anotherRingAtALearnedAddress_getsNoRequest_whenAllOthersAreGone() async throws {
        let ring = try ring(3)
        let client = try client(ring, timeout: .seconds(2))
        let deadline = ContinuousClock.now + .seconds(10)
        while ring.questions == 0, ContinuousClock.now < deadline { _ = try await client.get(keys(1, of: 0)[0]) }
        _ = try await client.get(keys(1, of: 0)[0])
        ring.change { $0.rings[2] = "2" }
        for number in 0..<2 { ring.servers[number].stop() }
        do {
            try await client.set("key", "value")
            XCTFail("written to another ring")
        } catch {
            XCTAssertEqual(error.code, .unavailable)
        }
        XCTAssertEqual(ring.servers[2].lines, [])
    }

    func test_leaderDies_writeGoesOnElsewhereAndSaysThatItComesAgain() async throws {
        let ring = try ring()
        let client = try client(ring)
        try await meet(ring, client)
        ring.change { $0.faults[1] = { _ in .hangUp } }
        let key = keys(1, of: 1)[0]
        try await client.set(key, "v")
        XCTAssertTrue(ring.servers[1].lines.last?.contains("SET") == true)
        XCTAssertTrue(ring.servers[0].lines.last?.hasSuffix(",\"retry\":true}") == true)
    }

    func test_homeDies_anotherConnectionTakesItsPlace() async throws {
        let ring = try ring()
        let client = try client(ring)
        try await meet(ring, client)
        ring.servers[0].stop()
        for key in keys(5, of: 0) {
            let value = try await client.get(key)
            XCTAssertEqual(value?.text, key)
        }
    }

    /// Long before half of the time-out.
    func test_leaderSaysNothing_anotherHasItsPlace_requestGoesThere() async throws {
        let ring = try ring(3)
        let client = try client(ring, timeout: Self.never)
        try await meet(ring, client)
        let key = keys(1, of: 1)[0]
        ring.change { state in
            state.faults[1] = { _ in .ignore }
            for slot in state.leaders.indices where state.leaders[slot] == 1 { state.leaders[slot] = 2 }
        }
        await fulfillment(of: [read([key], with: client)], timeout: 20)
    }

    /// What the map says by then nobody has to be asked.
    func test_leaderSaysNothing_mapKnowsItsSuccessor_requestGoesThere() async throws {
        let ring = try ring(3)
        let client = try client(ring, timeout: Self.never)
        try await meet(ring, client)
        // The map may be asked for again.
        let met = ContinuousClock.now
        while ContinuousClock.now - met < .milliseconds(1_100) { _ = try await client.get(keys(1, of: 0)[0]) }
        let (questions, count) = (ring.questions, ring.servers[1].lines.count)
        ring.change { $0.faults[1] = { _ in .ignore } }
        let answered = read(keys(1, of: 1), with: client)
        while ring.servers[1].lines.count == count { _ = try await client.get(keys(1, of: 0)[0]) }
        ring.change { state in for slot in state.leaders.indices where state.leaders[slot] < 2 { state.leaders[slot] = 2 } }
        while ring.questions == questions { _ = try await client.get(keys(1, of: 0)[0]) }
        await fulfillment(of: [answered], timeout: 20)
    }

    func test_leaderIsSlow_andStillLeads_isWaitedFor() async throws {
        let ring = try ring()
        let client = try client(ring, timeout: .seconds(2))
        try await meet(ring, client)
        let count = ring.servers[0].lines.count
        ring.change { $0.faults[1] = { _ in .ignore } }
        let key = keys(1, of: 1)[0]
        let start = ContinuousClock.now
        _ = try await client.get(key)
        XCTAssertGreaterThan(ContinuousClock.now - start, .milliseconds(900), "half of the time-out")
        XCTAssertEqual(ring.servers[0].lines.count, count + 1)
    }

    func test_leaderSaysNothing_readAtOne_isAnsweredByAnother() async throws {
        let ring = try ring()
        let client = try client(ring, timeout: Self.never)
        try await meet(ring, client)
        ring.change { $0.faults[1] = { _ in .ignore } }
        await fulfillment(of: [read(keys(1, of: 1), with: client, consistency: .one)], timeout: 20)
    }
}
