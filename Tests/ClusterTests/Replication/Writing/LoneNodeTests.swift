import TorcBase
import TorcInterface
import TorcModel
import TorcRequests
import TorcWire
import XCTest

@testable import TorcCluster
@testable import TorcServing
@testable import TorcReplication
@testable import TorcCoordination
@testable import TorcStore

/// A lone node is a group of one: its writes commit when its own log is durable.
final class LoneNodeTests: XCTestCase {
    private typealias Operation = TorcRequests.Operation

    private let nodes = TestNodes()

    /// The only node of a ring; what it commits is durable at once, if `quick`.
    private func alone(quick: Bool, _ number: Int = 1) -> TestHost {
        let host = nodes.found(TestNodes.settings(number, replicas: 1))
        if quick { host.store.isDurableAtOnce = true }
        nodes.run(until: { host.readyIn != nil })
        nodes.run(for: .seconds(1))
        return host
    }

    private func randomOperation(_ random: inout Random) -> Operation {
        let byte = UInt8.random(in: 48...57, using: &random)
        switch Int.random(in: 0..<8, using: &random) {
        case 0, 1: return .set(value: [byte], ttlMilliseconds: nil)
        case 2: return .set(value: [byte, byte], ttlMilliseconds: 50)
        case 3: return .write(Write(.delete, for: .forever))
        case 4: return .add(Int64(byte))
        case 5: return .append([byte])
        case 6: return .compareAndSet(expect: .absent, value: [byte])
        default: return .get
        }
    }

    func test_anyWrites_giveTheSameResults_whetherOrNotTheyWaitForASync() throws {
        let quick = alone(quick: true)
        let others = TestNodes()
        let slow = others.found(TestNodes.settings(1, replicas: 1))
        others.run(until: { slow.readyIn != nil })
        others.run(for: .seconds(1))
        var random = Random(seed: 5)
        for step in 0..<600 {
            let key = TestNodes.keys[Int.random(in: 0..<3, using: &random)]
            let operation = randomOperation(&random)
            let token = nodes.submit(quick, operation, key)
            let atOnce = try XCTUnwrap(quick.answers[token], "step \(step): not at once")
            let other = others.submit(slow, operation, key)
            for world in [nodes, others] { world.run(for: .milliseconds(20)) }
            let synced = try XCTUnwrap(slow.answers[other])
            XCTAssertEqual(kind(atOnce), kind(synced), "step \(step), \(operation)")
        }
        let replica = try XCTUnwrap(quick.node?.replicator.replica(Slot(key: TestNodes.keys[0])))
        XCTAssertEqual(replica.log.count, 0)
        for slot in TestNodes.slots {
            XCTAssertEqual(quick.store.table(of: slot).mapValues(\.value), slow.store.table(of: slot).mapValues(\.value))
            var tally = Tally(of: slot)
            for (key, entry) in quick.store.table(of: slot) { tally.add(entry, key: key) }
            XCTAssertEqual(quick.node?.replicator.tally(of: slot), tally)
        }
        XCTAssertEqual(quick.node?.service.exceededBounds.map(\.what), [])
    }

    /// But for times, and versions: removals of what has expired come in between at other moments.
    private func kind(_ outcome: Outcome) -> String {
        switch outcome {
        case .written(_, _, let result): "written \(result)"
        case .found(let entry): "found \(entry.value)"
        case .conflict(.entry(let entry)): "conflict \(entry.value)"
        default: "\(outcome)"
        }
    }

    /// As the parts of an MGET are.
    func test_readsOfOneTurn_beyondTheLimitOnWaitingReads_areAllAnswered() {
        let host = alone(quick: true)
        let (key, size) = (TestNodes.keys[0], 4 << 20)
        _ = nodes.ask(host, .set(value: [UInt8](repeating: 1, count: size), ttlMilliseconds: nil), key)
        let tokens = UInt64(1_000)...UInt64(1_010 + Limits.heldReadBytesMax / size)
        nodes.turn(host) { node in
            for token in tokens { node.submit(.get, key: key, consistency: .quorum, token: token) }
        }
        XCTAssertEqual(tokens.count { if case .found? = host.answers[$0] { true } else { false } }, tokens.count)
    }

    func test_pipelineOnAColdKey_runsInOrder() throws {
        let host = alone(quick: true)
        host.store.isOnDiskOnly = true
        let key = TestNodes.keys[0]
        nodes.turn(host) { _ in
            host.take([(key, [1]), (key, nil), (key, [2]), (key, nil)], token: 100)
        }
        let read = [UInt64(101), 103].map { token -> [UInt8] in
            if case .found(let entry)? = host.answers[token] { Array(entry.value) } else { [] }
        }
        XCTAssertEqual(read, [[1], [2]])
        XCTAssertTrue(host.node?.replicator.replica(Slot(key: key)).log.isEmpty == true, "the log is trimmed")
    }

    func test_processThatEndsAfterTheAnswer_losesNothing_andGivesNoVersionTwice() throws {
        let host = alone(quick: true)
        let key = TestNodes.keys[0]
        var versions: [Version] = []
        for byte in UInt8(0)..<10 {
            let token = nodes.submit(host, .set(value: [byte], ttlMilliseconds: nil), key)
            guard case .written(let version, _, _)? = host.answers[token] else { return XCTFail("not at once") }
            versions.append(version)
        }
        nodes.kill(host)
        let again = try nodes.restart(host)
        guard case .found(let entry)? = nodes.ask(again, .get, key) else { return XCTFail("lost") }
        XCTAssertEqual(entry.value, [9])
        XCTAssertEqual(entry.version, versions.last)
        guard case .written(let next, _, _)? = nodes.ask(again, .set(value: [77], ttlMilliseconds: nil), key) else {
            return XCTFail("not written")
        }
        XCTAssertGreaterThan(next, try XCTUnwrap(versions.max()))
    }

    func test_nodesThatJoin_getIt_andFromThenOnWritesWaitForThem() throws {
        let first = nodes.found(TestNodes.settings(1))
        first.store.isDurableAtOnce = true
        nodes.run(until: { first.readyIn != nil })
        nodes.run(for: .seconds(1))
        for (index, key) in TestNodes.keys.enumerated() {
            let token = nodes.submit(first, .set(value: [UInt8(index)], ttlMilliseconds: nil), key)
            XCTAssertNotNil(first.answers[token], "not at once")
        }
        for number in 2...3 { nodes.join(TestNodes.settings(number), through: first) }
        nodes.run(until: { self.nodes.hosts.allSatisfy { $0.readyIn != nil } && self.nodes.areAtRest(self.nodes.hosts) })
        for host in nodes.hosts {
            for (index, key) in TestNodes.keys.enumerated() {
                XCTAssertEqual(host.store.table(of: Slot(key: key))[key]?.value, [UInt8(index)], "\(host.id)")
            }
        }
        let token = nodes.submit(first, .set(value: [1], ttlMilliseconds: nil), TestNodes.keys[0])
        XCTAssertNil(first.answers[token])
        nodes.run(until: { first.answers[token] != nil })
        guard case .written? = first.answers[token] else { return XCTFail("\(String(describing: first.answers[token]))") }
        for host in nodes.hosts { XCTAssertEqual(host.node?.service.exceededBounds.map(\.what), []) }
    }

    // MARK: Where it takes time to be durable

    func test_write_andAReadOfIt_waitForTheSync_butOtherReadsDoNot() throws {
        let host = alone(quick: false)
        host.store.syncTime = { .milliseconds(300) }
        let (key, other) = (TestNodes.keys[0], TestNodes.keys[1])
        nodes.turn(host) { _ in host.take([(key, [1]), (key, nil), (other, nil)], token: 100) }
        nodes.run(for: .milliseconds(250))
        XCTAssertEqual([100, 101, 102].map { host.answers[$0] }, [nil, nil, .notFound])
        XCTAssertTrue(nodes.run(until: { host.answers[100] != nil && host.answers[101] != nil }))
        XCTAssertEqual(host.answers[101].map(kind), "found [1]")
    }

    /// The law: what was to be answered outlives a power cut, whatever else does, and no version is given twice.
    func test_powerCut_keepsWhatMayHaveBeenAnswered() throws {
        var random = Random(seed: 8)
        var host = alone(quick: false)
        host.store.syncTime = { .milliseconds(20) }
        var answered: UInt8 = 0, written: UInt8 = 0
        var versions: Set<Version> = []
        for _ in 0..<40 {
            for _ in 0..<Int.random(in: 1...4, using: &random) {
                written += 1
                let token = nodes.submit(host, .set(value: [written], ttlMilliseconds: nil), TestNodes.keys[0])
                nodes.run(for: .milliseconds(Int.random(in: 0...40, using: &random)))
                guard case .written(let version, _, _)? = host.answers[token] else { continue }
                XCTAssertTrue(versions.insert(version).inserted, "\(version)")
                answered = written
            }
            nodes.kill(host)
            host = try nodes.restart(host)
            nodes.run(for: .seconds(1))
            guard case .found(let entry)? = nodes.ask(host, .get, TestNodes.keys[0]) else { return XCTFail("lost") }
            XCTAssertGreaterThanOrEqual(entry.value[0], answered)
            XCTAssertLessThanOrEqual(entry.value[0], written)
        }
        XCTAssertGreaterThan(answered, 20)
    }

    func test_diskThatStalls_isWarnedOf_once() throws {
        let host = alone(quick: false)
        host.store.syncTime = { .seconds(4) }
        let token = nodes.submit(host, .set(value: [1], ttlMilliseconds: nil), TestNodes.keys[0])
        nodes.run(for: .seconds(3))
        XCTAssertEqual(host.notices.filter { $0.contains("wait for the disk") }.count, 1)
        XCTAssertEqual(host.answers[token], .unknown("the disk of \(host.id) did not sync in 1.75 s"))
    }

    func test_readAtOne_behindAPendingWrite_seesIt() {
        let host = alone(quick: false)
        nodes.turn(host) { _ in host.take([(TestNodes.keys[0], [1]), (TestNodes.keys[0], nil)], at: .one, token: 100) }
        XCTAssertTrue(nodes.run(until: { host.answers[101] != nil }))
        XCTAssertEqual(host.answers[101].map(kind), "found [1]")
    }

    /// What its client may send again is remembered.
    func test_writeThatItsClientNamed_isFoundAgain() throws {
        let host = alone(quick: true)
        let key = TestNodes.keys[0]
        let name = RequestID(origin: RequestID.originOfClient(7), number: 1)
        func add(isRetry: Bool) -> Outcome? {
            let token = nodes.submit(host, .add(1), key, as: ClientRequest(id: name, isRetry: isRetry))
            nodes.run(until: { host.answers[token] != nil }, within: .seconds(4))
            return host.answers[token]
        }
        let first = try XCTUnwrap(add(isRetry: false))
        XCTAssertEqual(add(isRetry: true), first)
        let token = nodes.submit(host, .add(1), key)
        guard case .written(_, _, .number(let number))? = host.answers[token] else { return XCTFail("not at once") }
        XCTAssertEqual(number, 2)
    }
}
