import TorcModel
import TorcStore
import TorcWire
import XCTest

@testable import TorcCluster
@testable import TorcReplication

/// Nodes that serve while they load their data.
final class LoadingTests: XCTestCase {
    private func stopLeader(of ring: DatabaseRing, loading: [TestHost]) -> TestHost {
        let leader = ring.leader
        ring.nodes.turn(leader) { node in
            for host in loading { node.onMessage(.loading(true), from: host.id) }
            node.replicator.reconfigurer.onStopping()
        }
        ring.nodes.run(for: .milliseconds(300))
        XCTAssertFalse(ring.leader === leader)
        return ring.leader
    }

    func test_stoppingLeader_passesOverTheLoadingMember() {
        for index in 0..<2 {
            let ring = DatabaseRing { $0.layout = .oneShard }
            let followers = ring.followers
            XCTAssertTrue(stopLeader(of: ring, loading: [followers[index]]) === followers[1 - index])
        }
    }

    func test_stoppingLeader_handsOver_evenIfAllOthersLoad() {
        let ring = DatabaseRing { $0.layout = .oneShard }
        _ = stopLeader(of: ring, loading: ring.followers)
    }

    private func restartLoading(_ ring: DatabaseRing, _ beforeStart: (TestHost) -> Void = { _ in }) throws {
        ring.nodes.run(for: .milliseconds(200))
        let hosts = ring.nodes.hosts
        hosts.forEach(ring.nodes.kill)
        for host in hosts {
            host.store.unloaded = [ring.name("k")]
            beforeStart(host)
            _ = try ring.nodes.restart(host)
        }
    }

    func test_start_usesTheStoredTallies_onlyIfTheyAddUp() throws {
        for isOneLost in [false, true] {
            let ring = DatabaseRing { $0.layout = .oneShard }
            ring.run("mset k 1 j 2; select 2; set k 3")
            try restartLoading(ring) { host in
                guard !isOneLost else { return host.store.setMeta(.tally(DatabaseRing.slot), to: nil) }
                // A count would find this record changed.
                host.store.rot(ring.name("j"), in: DatabaseRing.slot, to: [1, 2, 3])
            }
            for replica in ring.nodes.hosts.compactMap(ring.replica(at:)) {
                XCTAssertTrue(replica.isTrusted)
                XCTAssertEqual(replica.tally(of: DatabaseRing.slot).spaces.keys, 2)
                XCTAssertEqual(replica.tally(of: DatabaseRing.two.slot(of: [])).spaces.keys, 1)
            }
        }
    }

    private func removesAKeyThatExpiredWhileCold(_ change: (inout NodeSettings) -> Void = { _ in }) throws -> Bool {
        let ring = DatabaseRing(count: 3, change)
        ring.run("set k 1 px 2000")
        try restartLoading(ring)
        ring.nodes.run(for: .seconds(6))
        XCTAssertNotNil(ring.leader.store.entry(in: DatabaseRing.slot, key: ring.name("k")))
        for host in ring.nodes.hosts { host.store.unloaded = nil }
        ring.nodes.run(for: .seconds(3))
        return ring.leader.store.entry(in: DatabaseRing.slot, key: ring.name("k")) == nil
    }

    func test_keyThatExpiresWhileCold_isRemovedAfterTheLoad() throws { XCTAssertTrue(try removesAKeyThatExpiredWhileCold()) }

    /// The load ends while a request waits for its fetch, and another follows it.
    private func repliesAcrossTheEndOfTheLoad(_ change: (inout NodeSettings) -> Void = { _ in }) -> [String] {
        let ring = DatabaseRing(count: 3, change)
        let store = ring.leader.store
        (store.unloaded, store.holdsFetches) = ([ring.name("k")], true)
        ring.nodes.run(for: .milliseconds(300))
        let first = ring.send(ring.commands("append k a"))[0]
        store.unloaded = nil
        ring.nodes.run(for: .milliseconds(200))
        let second = ring.send(ring.commands("append k b"))[0]
        store.holdsFetches = false
        return [first, second].map { DatabaseRing.text(of: ring.wait(for: $0)) }
    }

    func test_parkedRequest_isNotOvertaken_whenTheLoadEnds() { XCTAssertEqual(repliesAcrossTheEndOfTheLoad(), [":1", ":2"]) }

    #if DEFECTS
        func test_keyThatExpiresWhileCold_withTheMutant_stays() throws {
            XCTAssertFalse(try removesAKeyThatExpiredWhileCold { $0.replication.defect = .forgetLoadedExpiries })
        }

        func test_parkedRequest_withTheMutant_isOvertaken() {
            XCTAssertEqual(repliesAcrossTheEndOfTheLoad { $0.replication.defect = .abandonParkedRequests }.last, ":1")
        }
    #endif
}
