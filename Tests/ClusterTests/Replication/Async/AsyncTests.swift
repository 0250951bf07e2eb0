import TorcBase
import TorcModel
import TorcRequests
import XCTest

@testable import TorcCluster
@testable import TorcServing
@testable import TorcReplication

/// Database 1 is async. An answer that is there before any time has passed was given early.
final class AsyncTests: XCTestCase {
    private var ring: DatabaseRing!

    override func setUp() { ring = DatabaseRing { $0.serving.alwaysAsync = DatabaseRing.one } }

    override func tearDown() { ring = nil }

    private func now(
        _ text: String, in database: Database = DatabaseRing.one, isWrite: Bool = true, at level: Consistency = .quorum
    )
        -> String?
    {
        ring.send(ring.commands(text, in: database, isWrite: isWrite), at: level)[0]().map(DatabaseRing.text)
    }

    private func write() -> Version? {
        guard case .written(let version, _, _)? = ring.send(ring.commands("incr n"))[0]() else { return nil }
        return version
    }

    func test_writesAndReads_areAnsweredAtOnce_withoutAMessageOrABatch_andCommittedSoon() {
        let leader = ring.leader
        leader.messages = []
        XCTAssertEqual([now("incr n"), now("incr n"), now("get n", isWrite: false)], [":1", ":2", "2"])
        guard case .found(let entry)? = ring.send(.get, key: ring.name("n"))[0]() else { return XCTFail() }
        XCTAssertEqual(entry.value, Array("2".utf8))
        XCTAssertEqual(leader.messages.count, 0)
        XCTAssertEqual(leader.node?.replicator.batch.isSettled, true)
        ring.nodes.run(for: .milliseconds(200))
        for host in ring.nodes.hosts { XCTAssertEqual(ring.replica(at: host)?.keys, 1) }
    }

    func test_take_ofPlainWrites_answersWithinTheTurn_andKeepsTheIDOfEach() throws {
        ring = DatabaseRing { $0.serving.alwaysAsync = .zero }
        let (leader, key) = (ring.leader, Array("{db1}a".utf8))
        leader.messages = []
        ring.nodes.turn(leader) { _ in leader.take([(key, [1]), (key, [2]), (key, [3])], token: 1) }
        XCTAssertEqual((1...3).count { leader.answers[$0] != nil }, 3)
        XCTAssertEqual(leader.messages.count, 0)
        let replica = try XCTUnwrap(ring.replica(at: leader))
        XCTAssertEqual(Set(replica.log.entries(after: replica.log.commit).map(\.request)).count, 3)
    }

    func test_otherRequests_ofTheSameSlot_wait() {
        XCTAssertEqual(now("set a 1"), "+OK")
        XCTAssertNil(now("get {db1}a", in: .zero, isWrite: false))
        XCTAssertNil(now("set {db1}a 1", in: .zero))
        XCTAssertNil(now("set a 2", at: .all))
        XCTAssertNil(now("get a", isWrite: false, at: .all))
        let delete = Write(.delete, for: .forever)
        let both = [ring.name("a"), Array("{db1}a".utf8)].map { KeyedWrite(key: $0, write: delete) }
        XCTAssertNil(ring.send(.batch(both))[0]())
        XCTAssertNotNil(ring.send(.batch([both[0]]))[0]())
    }

    func test_leader_thatHearsNobody_stopsAnsweringEarly() {
        let leader = ring.leader
        ring.nodes.isSilenced = { $0 !== leader }
        XCTAssertNotNil(write())
        ring.nodes.run(for: .milliseconds(500))
        XCTAssertNil(now("get n", isWrite: false))
        XCTAssertNil(write())
    }

    func test_leader_withOneMemberAway_goesOnAnsweringEarly() {
        ring.nodes.kill(ring.followers[0])
        ring.nodes.run(for: .seconds(2))
        XCTAssertNotNil(write())
        XCTAssertEqual(now("get n", isWrite: false), "1")
    }

    func test_writes_beyondTheLimit_waitInsteadOfBeingRefused() {
        let answers = (0..<1_100).map { _ in ring.send(.set(value: [1], ttlMilliseconds: nil), key: ring.name("a"))[0] }
        XCTAssertEqual(answers.count { $0() != nil }, 1_024)
        guard case .written? = ring.wait(for: answers[1_099]) else { return XCTFail() }
    }

    func test_failover_undoesOnlyTheLastWrites_andHoldersSaysSo() throws {
        let kept = try XCTUnwrap(write())
        XCTAssertTrue(ring.nodes.run(until: { ring.ask(.query(.holders(kept))) == .answer(.count(2)) }))
        let lost = try XCTUnwrap(write())
        ring.nodes.kill(ring.leader)
        ring.nodes.run(for: .seconds(2))
        XCTAssertEqual(ring.run("incr n"), ":2")
        XCTAssertEqual(ring.ask(.query(.holders(lost))), .notFound)
        XCTAssertEqual(ring.ask(.query(.holders(kept))), .answer(.count(1)))
    }

    func test_holders_ofAWriteThatOnlyOneFollowerHasDurably_areNone() throws {
        ring.nodes.kill(ring.followers[0])
        ring.nodes.run(for: .seconds(2))
        ring.leader.store.syncTime = { .milliseconds(300) }
        let version: Version = try XCTUnwrap(write())
        ring.nodes.run(for: .milliseconds(100))
        XCTAssertEqual(ring.ask(.query(.holders(version))), .answer(.count(0)))
        ring.nodes.run(for: .milliseconds(400))
        XCTAssertEqual(ring.ask(.query(.holders(version))), .answer(.count(1)))
    }

    func test_cleanStop_losesNothing() {
        let leader = ring.leader
        XCTAssertNotNil(write())
        ring.nodes.turn(leader) { $0.stop() }
        XCTAssertTrue(ring.nodes.run(until: { !leader.isRunning }))
        XCTAssertEqual(ring.run("get n"), "1")
    }

    func test_nodeThatIsAlone_answersAtOnce_andKeepsAllThroughAStop() throws {
        ring = DatabaseRing(count: 1) { $0.serving.alwaysAsync = DatabaseRing.one }
        let host = ring.leader
        XCTAssertNotNil(write())
        ring.nodes.turn(host) { $0.stop() }
        host.store.advance(to: ring.nodes.now + .seconds(1))
        _ = try ring.nodes.restart(host)
        ring.nodes.run(for: .seconds(3))
        XCTAssertEqual(ring.run("get n"), "1")
    }

    func test_window_hasTheAgeAndNumberOfTheUncommittedWrites() {
        var (random, entered, commit) = (Random(seed: 1), [(at: Instant, count: Int)](), 0)
        var window = EarlyWindow()
        var now = Instant(microseconds: 1_000_000)
        func version(_ count: Int) -> Version { Version(epoch: 1, sequence: UInt64(count)) }
        for _ in 0..<5_000 {
            now = now + .milliseconds(Int.random(in: 0...9, using: &random))
            if Int.random(in: 0..<5, using: &random) == 0 { commit = Int.random(in: commit...entered.count, using: &random) }
            window.remove(through: version(commit))
            let (age, count) = (window.age(at: now), window.writeCount)
            XCTAssertEqual(age, commit < entered.count ? now.since(entered[commit].at) : .zero)
            XCTAssertEqual(count, entered[commit...].reduce(0) { $0 + $1.count })
            entered.append((now, Int.random(in: 1...3, using: &random)))
            window.add(writeCount: entered[entered.count - 1].count, of: version(entered.count), at: now)
        }
    }
}
