import TorcBase
import TorcCluster
import TorcDefects
import TorcModel
import TorcRequests
import XCTest

@testable import TorcReplication
@testable import TorcSimulator

/// Members that are out of space, in a ring of three.
final class FullMemberTests: XCTestCase {
    private struct Scene {
        let ring: SettledRing
        var world: World { ring.world }
        var slot: Slot { world.slots[0] }
        var leader: Int { world.node(named: world.checks.model(of: slot)!.latest!.primary.node)!.number }
        /// The first leader, then the others. The last is its successor.
        private(set) var nodes: [Int] = []

        init(seed: UInt64 = 1, defect: Defect? = nil, comparesInManyChunks: Bool = false, comparesDigestsRarely: Bool = false) {
            ring = SettledRing(
                .small(seed: seed) {
                    ($0.watchesHealth, $0.replication.defect, $0.replication.appendBytesMax) = (true, defect, 1_024)
                    if comparesInManyChunks { ($0.replication.backlogBytesMax, $0.replication.chunkBytesMax) = (4_096, 512) }
                    if comparesDigestsRarely { $0.replication.antiEntropyInterval = .seconds(60) }
                })
            world.run(for: .seconds(2))
            let targets = ring[leader].process!.replicator.targets[slot]
            nodes = [0, 2, 1].map { world.node(named: targets[$0].node)!.number }
        }

        func keys(at node: Int) -> UInt64? { ring[node].process?.replicator.replica(slot).keys }

        func fill(_ node: Int, seconds: Int = 600) {
            world.perform(.fillDisk(node, for: .seconds(seconds)))
            world.run(for: .milliseconds(300))
        }

        /// - Returns: how many of the keys were written, one after the other.
        @discardableResult
        func write(_ action: Write.Action, _ keys: Range<UInt8>) -> Int {
            keys.count { key in
                var isDone: Bool?
                ring[nodes[2]].receive {
                    $0.coordinator.ask(.write(Write(action, for: .forever)), of: [7, key], in: slot) {
                        if case .written = $0 { isDone = true } else { isDone = false }
                    }
                }
                for _ in 0..<1_000 where isDone == nil { world.run(for: .milliseconds(3)) }
                XCTAssertNil(world.failure)
                return isDone == true
            }
        }

        @discardableResult
        func set(_ keys: Range<UInt8>) -> Int { write(.set([UInt8](repeating: 1, count: 500)), keys) }
    }

    func test_fullLeader_refusesNothing_takesNoData_andCatchesUpOnceItHasSpace() {
        for seed in UInt64(1)...4 {
            let scene = Scene(seed: seed)
            let full = scene.nodes[0]
            scene.set(0..<5)
            scene.world.perform(.fillDisk(full, for: .seconds(8)))
            XCTAssertEqual(scene.set(5..<100), 95)
            XCTAssertNotEqual(scene.leader, full)
            XCTAssertEqual(scene.ring[full].process?.degradation, .full)
            let held = scene.keys(at: full)
            XCTAssertEqual(scene.set(100..<200), 100)
            XCTAssertEqual(scene.keys(at: full), held)
            XCTAssertTrue(scene.world.run(upTo: .seconds(20)) { scene.keys(at: full) == 200 && scene.leader == full })
            XCTAssertNil(scene.world.failure)
        }
    }

    /// The next leader opens with the vote of the full member, before the third is in step.
    func test_fullLeader_refusesNothing_whileTheOthersAreSlowToMeet() {
        for defect in [nil, Defect.refuseBeforeSparing] {
            let scene = Scene(defect: defect)
            let others = scene.nodes.dropFirst()
            for (from, to) in zip(others, others.reversed()) { scene.world.perform(.slowWay(from: from, to: to, factor: 60)) }
            scene.world.perform(.fillDisk(scene.nodes[0], for: .seconds(600)))
            XCTAssertEqual(scene.set(0..<20) == 20, defect == nil)
        }
    }

    /// A large shard, whose members have not shown their digests yet. Its leader has just noticed that it is full.
    private func sceneWithFullLeader(seed: UInt64, _ defect: Defect?) -> Scene {
        let scene = Scene(seed: seed, defect: defect, comparesInManyChunks: true, comparesDigestsRarely: true)
        scene.set(0..<80)
        scene.world.perform(.fillDisk(scene.nodes[0], for: .seconds(600)))
        for _ in 0..<1_000 where scene.ring[scene.nodes[0]].process?.degradation != .full {
            scene.world.run(for: .milliseconds(1))
        }
        XCTAssertEqual(scene.leader, scene.nodes[0])
        return scene
    }

    func test_fullLeader_ofALargeShard_transfersLongBeforeTheFailover() {
        for seed in UInt64(1)...4 {
            for defect in [nil, Defect.delayDegradedTransfers] {
                let scene = sceneWithFullLeader(seed: seed, defect)
                scene.world.run(for: .milliseconds(300))
                XCTAssertEqual(scene.leader != scene.nodes[0], defect == nil)
                XCTAssertNil(scene.world.failure)
            }
        }
    }

    func test_fullLeader_holdsNewDataForItsSuccessor_andRefusesNothingIfTheTransferIsLate() {
        for defect in [nil, Defect.delayDegradedTransfers, .leadWhileFull] {
            let scene = sceneWithFullLeader(seed: 1, defect)
            let full = scene.nodes[0]
            var mostAsLeader: UInt64 = 0
            scene.world.onMessage = { _, _, _ in
                if scene.leader == full { mostAsLeader = max(mostAsLeader, scene.keys(at: full) ?? 0) }
            }
            defer { scene.world.onMessage = nil }
            XCTAssertEqual(scene.set(80..<120), 40)
            XCTAssertEqual(mostAsLeader == 80, defect == nil, "\(mostAsLeader) keys")
        }
    }

    func test_fullMember_withTheMutant_keepsTakingData() {
        let scene = Scene(defect: .followWhileFull)
        scene.fill(scene.nodes[1])
        scene.set(0..<20)
        XCTAssertGreaterThan(scene.keys(at: scene.nodes[1]) ?? 0, 10)
    }

    func test_fullMajority_refusesNewData_andDeletes() {
        let scene = Scene()
        scene.fill(scene.nodes[0])
        XCTAssertEqual(scene.set(0..<10), 10)
        scene.fill(scene.nodes[1])
        XCTAssertEqual(scene.set(10..<12), 0)
        XCTAssertEqual(scene.write(.delete, 0..<4), 4)
        scene.world.run(for: .seconds(1))
        XCTAssertEqual(scene.nodes.map(scene.keys), [0, 6, 6], "the first stays out, since the others are a majority")
    }

    func test_fullMember_followsAgain_whenAnotherDies() {
        let scene = Scene()
        scene.fill(scene.nodes[1])
        scene.set(0..<10)
        scene.world.perform(.crash(scene.nodes[0], afterEffects: nil))
        scene.world.run(for: .seconds(1))
        XCTAssertEqual(scene.write(.delete, 0..<4), 4)
        XCTAssertEqual(scene.set(10..<12), 0)
    }

    /// The ring has a fit majority, but this shard has none.
    func test_twoFullMembers_ofFiveNodes_keepTheirShardDeleting() throws {
        for defect in [nil, Defect.spareNeededMembers] {
            let ring = SettledRing(.small(nodes: 5) { ($0.watchesHealth, $0.replication.defect) = (true, defect) })
            let (world, slot) = (ring.world!, ring.world.slots[0])
            let members = try XCTUnwrap(world.checks.model(of: slot)?.latest?.members).compactMap { world.node(named: $0.node) }
            world.run(for: .seconds(2))
            for member in members.dropFirst() { world.perform(.fillDisk(member.number, for: .seconds(60))) }
            world.run(for: .seconds(1))
            var isDone = false
            members[0].receive {
                $0.coordinator.ask(.write(Write(defect == nil ? .delete : .set([1]), for: .forever)), of: [7], in: slot) {
                    if case .written = $0 { isDone = true }
                }
            }
            world.run(for: .seconds(3))
            XCTAssertEqual(members.dropFirst().map { $0.process?.degradation }, [.full, .full])
            XCTAssertEqual(isDone, defect == nil)
        }
    }

    /// - Returns: the most keys that the member held while it caught up, and how many it holds in the end.
    private func deleteAfterMoreWrites(_ defect: Defect?) -> (most: UInt64, last: UInt64?) {
        let scene = Scene(defect: defect)
        let full = scene.nodes[1]
        scene.set(0..<20)
        scene.fill(full)
        scene.set(20..<220)
        var most: UInt64 = 0
        scene.world.onMessage = { _, _, _ in most = max(most, scene.keys(at: full) ?? 0) }
        defer { scene.world.onMessage = nil }
        scene.write(.delete, 20..<220)
        scene.write(.delete, 5..<20)
        scene.world.run(for: .seconds(4))
        let (last, peak) = (scene.keys(at: full), most)
        scene.set(5..<220)
        XCTAssertLessThan(scene.keys(at: full) ?? 0, 60, "it stops again near its former size")
        return (peak, last)
    }

    /// A comparison counts only the keys that it has passed, so the copy's tally does not say how much the member holds.
    func test_deletes_reachAMember_thatFilledUpWhileItCompared() {
        let scene = Scene(comparesInManyChunks: true)
        let full = scene.nodes[1]
        let holding = { scene.ring[full].process?.replicator.replica(scene.slot).holding }
        scene.set(0..<200)
        scene.fill(full, seconds: 5)
        scene.set(200..<240)
        for _ in 0..<10_000 where holding() != .partial { scene.world.run(for: .milliseconds(1)) }
        scene.fill(full)
        XCTAssertEqual(holding(), .partial)
        XCTAssertLessThan(scene.keys(at: full) ?? 0, 100)
        scene.write(.delete, 100..<240)
        XCTAssertTrue(scene.world.run(upTo: .seconds(10)) { holding() == .whole && scene.keys(at: full) == 100 })
        XCTAssertNil(scene.world.failure)
    }

    /// - Returns: whether the leader would send its log to a full member that lacks many writes, all of them pending.
    private func offersPendingWrites(_ defect: Defect?) throws -> Bool {
        let scene = Scene(defect: defect)
        let (leader, full, other) = (scene.ring[scene.nodes[0]], scene.nodes[1], scene.nodes[2])
        scene.fill(full)
        scene.set(0..<1)
        for node in [full, other] { scene.world.perform(.stallDisk(node, for: .seconds(1))) }
        leader.receive {
            for key in UInt8(1)..<60 {
                let write = Write(.set([UInt8](repeating: 1, count: 500)), for: .forever)
                $0.coordinator.ask(.write(write), of: [7, key], in: scene.slot) { _ in }
            }
        }
        scene.world.run(for: .milliseconds(50))
        let replicator = try XCTUnwrap(leader.process?.replicator)
        let replica = replicator.replica(scene.slot)
        XCTAssertLessThan(replica.log.commit, replica.log.position)
        return replicator.capacity.hasSpace(scene.ring[full].member, forLogOf: replica, after: replica.log.commit)
    }

    /// A comparison cannot bring pending writes, so it would never end.
    func test_fullMember_thatLacksOnlyPendingWrites_isNotToldToCompare() throws {
        XCTAssertTrue(try offersPendingWrites(nil))
        XCTAssertFalse(try offersPendingWrites(.compareForPendingWrites))
    }

    func test_deletes_reachAFullMember_withoutTheDataThatCameBetween() {
        let (most, last) = deleteAfterMoreWrites(nil)
        XCTAssertEqual([most, last], [20, 5])
        XCTAssertEqual(deleteAfterMoreWrites(.ignoreShrunkShards).last, 20)
        XCTAssertGreaterThan(deleteAfterMoreWrites(.replayAnyLogWhileFull).most, 100)
    }
}
