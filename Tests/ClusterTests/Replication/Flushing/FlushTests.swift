import TorcInterface
import TorcModel
import TorcRequests
import XCTest

@testable import TorcCluster
@testable import TorcReplication
@testable import TorcServing
@testable import TorcStore

/// What shows of a flushed database while its keys are still there: they go at about 30 a second here.
final class FlushTests: XCTestCase {
    private var ring: DatabaseRing!
    private let slot = DatabaseRing.slot
    private var spaces: Tally.Spaces? { ring.replica(at: ring.leader)?.tally.spaces }

    override func setUp() {
        ring = DatabaseRing {
            $0.serving.flushedKeysPerWriteMax = 1
            $0.replication.chunkBytesMax = 100
        }
        ring.run("mset " + (100..<250).map { "k\($0) old" }.joined(separator: " "))
        ring.run("hset large " + (0..<60).map { "f\($0) " + String(repeating: "v", count: 80) }.joined(separator: " "))
    }

    override func tearDown() { ring = nil }

    private func collect() {
        XCTAssertTrue(ring.nodes.run(until: { spaces?.flushMarkers == 0 && spaces?.garbage == 0 }))
    }

    private func names() -> [String] {
        guard case .answer(.keys(let names, nil, _))? = ring.ask(.query(.names(.database, after: nil, countMax: 10))) else {
            return ["more than one page"]
        }
        return names.map { String(decoding: DatabaseRing.one.key(of: $0), as: UTF8.self) }
    }

    private func piece(_ query: SlotQuery) -> SlotPiece? {
        if case .answer(.piece(let piece))? = ring.ask(.query(query)) { piece } else { nil }
    }

    func test_flush_ofManyKeys_isOneChange_andAllGoesInTheBackground() {
        let answer = ring.send(ring.commands("flushdb"))[0]
        let log = ring.replica(at: ring.leader)!
        XCTAssertEqual(log.log.entries(after: log.log.commit).map(\.keyCount), [1])
        XCTAssertEqual(DatabaseRing.text(of: ring.wait(for: answer)), "+OK")
        XCTAssertEqual(ring.run("dbsize; keys *; randomkey; exists k249 large; scan 0"), ":0 *0 $-1 :0 *2 0 *0")
        XCTAssertEqual(names(), [])
        XCTAssertEqual(ring.leader.node?.service.keyQueries.databasesLed().first?.counts, KeyCounts())
        XCTAssertGreaterThan(spaces?.keys ?? 0, 100)
        collect()
        ring.nodes.run(for: .seconds(1))
        for host in ring.nodes.hosts { XCTAssertEqual(ring.replica(at: host)?.tally, Tally(of: slot)) }
    }

    func test_writes_afterAFlush_findNothing_andStay() {
        XCTAssertEqual(ring.run("set k248 a; flushdb; set k247 b; dbsize; keys *"), "+OK +OK +OK :1 *1 k247")
        XCTAssertEqual(ring.run("setnx k249 c; rpush large x; incr k246; del k245"), ":1 :1 :1 :0")
        _ = ring.ask(.set(value: [1], ttlMilliseconds: 60_000), key: ring.name("k244"))
        let all = ["k244", "k246", "k247", "k249", "large"]
        XCTAssertEqual(names(), all)
        XCTAssertEqual(ring.leader.node?.service.keyQueries.databasesLed().first?.counts, KeyCounts(keys: 5, expiring: 1))
        XCTAssertTrue(all.contains(ring.run("randomkey")))
        collect()
        XCTAssertEqual(names(), all)
        XCTAssertEqual(spaces?.pages, 0)
    }

    func test_secondFlush_whileTheFirstIsCollected_hidesWhatCameBetween() {
        ring.run("flushdb; set a 1")
        ring.nodes.run(for: .milliseconds(300))
        XCTAssertEqual(ring.run("set b 1; flushdb; set c 1; dbsize"), "+OK +OK +OK :1")
        collect()
        XCTAssertEqual(names(), ["c"])
    }

    func test_flush_inAScriptThatMeetsALimit_isTakenBack() {
        let reply = ring.ask(
            ring.script(
                "redis.call('set', 'k100', 'x') redis.call('flushdb') redis.call('get', 'k101') redis.call('get', string.rep('k', 70000))"
            ))
        XCTAssertTrue(DatabaseRing.text(of: reply).hasPrefix("-"))
        XCTAssertEqual(ring.run("dbsize; mget k100 k101"), ":151 *2 old old")
    }

    func test_read_behindAPendingFlush_findsNothing_andWaitsForTheCommit() {
        let answers = ring.send(ring.commands("flushdb"), .get, key: ring.name("k249"))
        XCTAssertEqual(ring.wait(for: answers[1]), .notFound)
        XCTAssertNotNil(answers[0]())
        ring.nodes.run(for: .milliseconds(100))
        for host in ring.nodes.hosts {
            XCTAssertEqual(ring.ask(.get, key: ring.name("k249"), at: .one, to: host), .notFound)
            XCTAssertEqual(DatabaseRing.text(of: ring.ask(ring.commands("hlen large", isWrite: false), at: .one, to: host)), ":0")
        }
    }

    func test_flush_leavesDatabaseZeroInTheSameSlot() {
        ring.run("set {db1}a 1", in: .zero)
        ring.run("flushdb")
        XCTAssertEqual(ring.run("get {db1}a", in: .zero), "1")
        collect()
        XCTAssertEqual(ring.run("get {db1}a", in: .zero), "1")
    }

    func test_flushedKeys_thatExpire_haveNoEvent_andAreNotCountedTwice() {
        var events: [KeyEvent] = []
        ring.run("set z1 a px 200; set z2 a px 200")
        ring.leader.node?.service.keyEvents.onKeyEvent = { events.append($0) }
        ring.run("flushdb")
        ring.leader.node?.service.keyEvents.onKeyEvent = nil
        ring.run("set live 1")
        ring.leader.node?.service.keyEvents.onKeyEvent = { events.append($0) }
        for _ in 0..<20 { XCTAssertEqual(ring.run("dbsize"), ":1") }
        XCTAssertEqual(spaces?.expiring, 0)
        XCTAssertEqual(events, [])
    }

    func test_newLeader_andRestartedNode_keepTheFlush() throws {
        ring.run("flushdb; set new 1")
        ring.nodes.run(for: .milliseconds(200))
        let old = ring.leader
        ring.nodes.kill(old)
        ring.nodes.run(for: .milliseconds(1_500))
        XCTAssertEqual(ring.run("dbsize; get k249"), ":1 $-1")
        let again = try ring.nodes.restart(old)
        XCTAssertEqual(ring.replica(at: again)?.tally.spaces.flushMarkers, 1)
        XCTAssertNil(again.node?.service.keyspace.visibleEntry(ring.name("k249"), in: slot))
        XCTAssertTrue(ring.nodes.run(until: { ring.nodes.hosts.allSatisfy { ring.replica(at: $0)?.keys == 1 } }))
    }

    func test_swap_carriesNoFlushedKey() {
        ring.run("flushdb; set z 1")
        ring.run("set k249 other", in: DatabaseRing.two)
        XCTAssertEqual(ring.run("swapdb 1 2"), "+OK")
        XCTAssertEqual(ring.run("keys *; dbsize; get k249"), "*1 k249 :1 other")
        XCTAssertEqual(ring.run("keys *", in: DatabaseRing.two), "*1 z")
    }

    func test_backup_hasNoFlushedKey() throws {
        let before = try XCTUnwrap(piece(.page(after: nil))).version
        ring.run("flushdb; set z 1")
        for known in [nil, before] {
            var (live, kept, page) = ([[UInt8]](), 0, try XCTUnwrap(piece(.page(after: nil, known: known))))
            while true {
                live += page.entries.entries.filter { $0.entry.expiry == nil }.map(\.key)
                kept += page.kept.marks.count
                if page.isLast { break }
                page = try XCTUnwrap(piece(.page(after: try XCTUnwrap(page.end), known: known)))
            }
            XCTAssertEqual(live.filter { Space(of: $0, in: slot) == .database }, [ring.name("z")])
            XCTAssertLessThanOrEqual(kept, Int(spaces?.pages ?? 0))
        }
    }

    func test_emptySlots_listsNeitherFilledSlots_norPendingWrites_norAnythingUnconfirmed() {
        let other = DatabaseRing.two.slot(of: [])
        let host = ring.nodes.hosts.first { $0.node?.replicator.replica(other).leadership != nil }!
        func listed(_ outcome: Outcome?) -> [Slot]? {
            if case .answer(.slots(let words))? = outcome { SlotSet(words: words).map(Array.init) } else { nil }
        }
        XCTAssertEqual(listed(ring.ask(.query(.emptySlots), in: other)), [other])
        XCTAssertEqual(listed(ring.ask(.query(.emptySlots)))?.contains(slot), false)
        let write = ring.commands("set a 1", in: DatabaseRing.two)
        XCTAssertEqual(listed(ring.wait(for: ring.send(write, .query(.emptySlots), in: other, to: host)[1])), [])
        ring.nodes.isSilenced = { $0 !== host }
        XCTAssertNil(listed(ring.ask(.query(.emptySlots), in: other, to: host)))
    }
}
