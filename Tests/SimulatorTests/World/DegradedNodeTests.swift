import TorcBase
import TorcCluster
import TorcDefects
import TorcRequests
import XCTest

@testable import TorcSimulator

/// A node that is half broken, in rings of three and five.
final class DegradedNodeTests: XCTestCase {
    private enum Trouble: CaseIterable {
        case stuckDisk, fullDisk, delay, loss, largePackets, throttled, flapping
    }

    private struct Scene {
        let ring: SettledRing
        var world: World { ring.world }
        /// Of the first slot.
        var leader: SimulatedNode { world.node(named: world.checks.model(of: world.slots[0])!.latest!.primary.node)! }
        var degraded: [Int] { world.nodes.filter { $0.process?.degradation != nil }.map(\.number) }

        init(seed: UInt64, nodes: Int = 3, defect: Defect? = nil) {
            ring = SettledRing(
                .small(seed: seed, nodes: nodes) {
                    ($0.watchesHealth, $0.latency, $0.replication.defect) = (
                        true, .microseconds(900) ... .milliseconds(1), defect
                    )
                })
            world.run(for: .milliseconds(2_000 + 37 * seed))
        }

        func slow(_ node: Int, by factor: Int) {
            for other in world.nodes.indices where other != node {
                world.perform(.slowWay(from: node, to: other, factor: factor))
                world.perform(.slowWay(from: other, to: node, factor: factor))
            }
        }

        /// Writes through a healthy node twice a second.
        /// - Returns: the leader at each of these moments, and how long each answered write took.
        @discardableResult
        func run(seconds: Int, _ trouble: Trouble?, of node: Int) -> (leaders: [Int], waits: [Duration]) {
            var (leaders, waits) = ([Int](), [Duration]())
            if trouble == .delay { slow(node, by: 300) }
            if trouble == .stuckDisk { world.perform(.stallDisk(node, for: .seconds(seconds))) }
            if trouble == .fullDisk { world.perform(.fillDisk(node, for: .seconds(seconds))) }
            if trouble == .loss { world.perform(.losePackets(node, for: .seconds(seconds))) }
            if trouble == .largePackets { world.perform(.loseLargePackets(node, for: .seconds(seconds))) }
            for step in 0..<(2 * seconds) {
                if trouble == .throttled { world.perform(.pause(node, for: .milliseconds(350))) }
                if trouble == .flapping, step % 8 == 0 { world.perform(.pause(node, for: .seconds(2))) }
                let (start, slot) = (world.now, world.slots[0])
                ring[(node + 1) % world.nodes.count].receive {
                    $0.coordinator.ask(.write(Write(.set([1]), for: .forever)), of: [7], in: slot) { _ in
                        waits.append(world.now.since(start))
                    }
                }
                world.run(for: .milliseconds(500))
                leaders.append(leader.number)
            }
            XCTAssertNil(world.failure)
            return (leaders, waits)
        }
    }

    private func changes(_ leaders: [Int], from first: Int) -> Int { zip([first] + leaders, leaders).count { $0 != $1 } }

    func test_degradedLeader_isReplacedWithinTenSeconds_once_andLeadsAgainWhenItIsWell() {
        for (seed, nodes) in (UInt64(1)...12).map({ ($0, $0 % 3 == 0 ? 5 : 3) }) {
            for trouble in Trouble.allCases {
                let scene = Scene(seed: seed, nodes: nodes)
                let (node, note) = (scene.leader.number, "\(trouble), seed \(seed)")
                let (leaders, waits) = scene.run(seconds: 24, trouble, of: node)
                XCTAssertFalse(leaders.dropFirst(19).contains(node), note)
                XCTAssertFalse(leaders.drop { $0 == node }.contains(node), note)
                // A leader that loses packets may pass over the preferred member, which then gets the lead from its successor.
                XCTAssertLessThanOrEqual(changes(leaders, from: node), trouble == .loss ? 2 : 1, "\(note): \(leaders)")
                XCTAssertEqual(waits.count, 48, note)
                XCTAssertLessThan(waits.dropFirst(20).max() ?? .zero, .milliseconds(20), note)
                XCTAssertLessThan(waits.max() ?? .zero, .milliseconds(1_900), note)
                // A node that loses large packets hears no probe, so it finds itself cut off instead.
                XCTAssertEqual(scene.degraded.filter { $0 != node }, [], note)
                XCTAssertNotNil(
                    trouble == .largePackets ? scene.ring[node].process?.outage : scene.ring[node].process?.diversion, note)
                scene.slow(node, by: 1)
                // Each further silence has counted as a relapse.
                if [.loss, .largePackets, .flapping].contains(trouble) {
                    _ = scene.world.run(upTo: Probation.longest) { scene.leader.number == node }
                }
                XCTAssertEqual(scene.run(seconds: 14, nil, of: node).leaders.last, node, note)
                XCTAssertEqual(scene.degraded, [], note)
            }
        }
    }

    func test_degradedLeader_withTheMutant_keepsLeading() {
        let scene = Scene(seed: 1, defect: .ignoreDegradedNodes)
        let node = scene.leader.number
        XCTAssertEqual(scene.run(seconds: 12, .throttled, of: node).leaders.last, node)
    }

    private func changesUnderRarePauses(_ defect: Defect?) -> Int {
        let scene = Scene(seed: 1, defect: defect)
        let node = scene.leader.number
        let leaders = (0..<6).flatMap { _ in
            scene.run(seconds: 2, .flapping, of: node).leaders + scene.run(seconds: 6, nil, of: node).leaders
        }
        return changes(leaders, from: node)
    }

    /// The first probation ends just before the second pause, and the next one outlasts all gaps.
    func test_nodeThatRelapses_staysOnProbation() {
        XCTAssertEqual(changesUnderRarePauses(nil), 3)
        XCTAssertGreaterThan(changesUnderRarePauses(.skipProbation), 6)
    }

    func test_leaderThatStops_handsOverToANodeOnProbation_ifNoOtherIsThere() {
        let scene = Scene(seed: 1)
        let node = scene.leader.number
        scene.run(seconds: 2, .flapping, of: node)
        scene.run(seconds: 1, nil, of: node)
        let (second, third) = (scene.leader.number, 3 - node - scene.leader.number)
        XCTAssertNotEqual(second, node)
        XCTAssertEqual(scene.leader.process?.status().waiting.contains { $0.waitingFor.contains("to stay well") }, true)
        scene.world.perform(.crash(third, afterEffects: nil))
        scene.world.run(for: .milliseconds(1_500))
        XCTAssertEqual(scene.leader.number, second)
        scene.world.perform(.stop(second))
        scene.world.run(for: .milliseconds(500))
        XCTAssertEqual(scene.leader.number, node)
    }

    func test_restart_endsTheProbation() {
        let scene = Scene(seed: 1)
        let node = scene.leader.number
        scene.world.perform(.crash(node, afterEffects: nil))
        scene.run(seconds: 3, nil, of: node)
        scene.world.perform(.restart(node))
        XCTAssertEqual(scene.run(seconds: 3, nil, of: node).leaders.last, node)
    }

    func test_distantZone_degradesNobody() {
        let scene = Scene(seed: 1)
        let node = scene.leader.number
        scene.slow(node, by: 30)
        XCTAssertEqual(Set(scene.run(seconds: 12, nil, of: node).leaders), [node])
        XCTAssertEqual(scene.degraded, [])
    }

    func test_nodeThatIsFarAwayFromItsStart_isNotDegraded() {
        let scene = Scene(seed: 1)
        let node = (scene.leader.number + 1) % 3
        scene.slow(node, by: 100)
        scene.run(seconds: 4, nil, of: node)
        XCTAssertEqual(scene.degraded, [node])
        scene.world.perform(.crash(node, afterEffects: nil))
        scene.world.perform(.restart(node))
        scene.run(seconds: 10, nil, of: node)
        XCTAssertEqual(scene.ring[node].process?.phase, .ready)
        XCTAssertEqual(scene.degraded, [])
    }

    func test_slownessOfAllNodes_degradesNobody() {
        for defect in [nil, Defect.judgeNodesAlone] {
            let scene = Scene(seed: 1, defect: defect)
            for node in 0..<3 { scene.slow(node, by: 100) }
            scene.run(seconds: 8, nil, of: 0)
            XCTAssertEqual(scene.degraded, defect == nil ? [] : [0, 1, 2])
        }
    }

    func test_stuckDisk_ofANodeThatTheMajorityNeeds_isReported_butSendsNoClientsAway() {
        for defect in [nil, Defect.degradeMajorities] {
            let scene = Scene(seed: 1, defect: defect)
            let node = scene.leader.number
            scene.world.perform(.crash((node + 2) % 3, afterEffects: nil))
            scene.run(seconds: 6, .stuckDisk, of: node)
            XCTAssertEqual(scene.ring[node].process?.degradation, .stuckDisk)
            XCTAssertEqual(scene.ring[node].process?.diversion == nil, defect == nil)
        }
    }
}
