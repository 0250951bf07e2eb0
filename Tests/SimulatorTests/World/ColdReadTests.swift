import TorcBase
import TorcModel
import TorcWire
import XCTest

@testable import TorcCluster
@testable import TorcCoordination
@testable import TorcReplication
@testable import TorcServing
@testable import TorcSimulator

/// One slot whose keys are cold, at a leader whose disk stands still.
final class ColdReadTests: XCTestCase {
    private let (cold, warm) = ([UInt8](arrayLiteral: 0, 1), [UInt8](arrayLiteral: 0, 2))
    private var ring: SettledRing!
    private var leader: SimulatedNode!
    private var slot: Slot!

    override func setUpWithError() throws {
        ring = SettledRing(Plan.small { ($0.slots, $0.hasColdEntries) = (1, true) })
        slot = ring.world.slots[0]
        leader = try XCTUnwrap(ring.world.nodes.first { $0.process?.replicator.replica(slot).leadership != nil })
    }

    private func get(_ key: [UInt8], connection: UInt64, at node: SimulatedNode, asView: Bool) {
        let token = connection << Workload.tokenBits | 1 << 39 + UInt64(key[1])
        node.receive { [slot = slot!] process in
            if asView, node.take(.get, key, in: slot, .quorum, token: token) { return }
            process.coordinator.submit(.get, key: key, slot: slot, consistency: .quorum, token: token)
        }
    }

    private func stallLeader(for span: Duration) {
        leader.disk.stall(until: ring.world.now + span)
        leader.disk.memory?.warm(warm, in: slot, at: ring.world.now + .seconds(10))
    }

    func test_coldRead_holdsUpItsOwnConnection_andNoOther() throws {
        for node in ring.world.nodes {
            for asView in [false, true] {
                let coordinator = try XCTUnwrap(node.process?.coordinator)
                stallLeader(for: .milliseconds(500))
                get(cold, connection: 1, at: node, asView: asView)
                get(warm, connection: 1, at: node, asView: asView)
                get(warm, connection: 2, at: node, asView: asView)
                ring.world.run(for: .milliseconds(300))
                XCTAssertEqual([leader.process?.service.parking.parkedCount, coordinator.requestsInFlight], [2, 2], "\(node)")
                ring.world.run(for: .seconds(1))
                XCTAssertEqual([leader.process?.service.parking.parkedCount, coordinator.requestsInFlight], [0, 0], "\(node)")
            }
        }
        XCTAssertEqual(leader.process?.service.admission.parkedRefusals, 0)
    }

    func test_write_atAnOverloadedLeader_isRefusedBeforeItsTimeout_andNeverLogged() throws {
        let service = try XCTUnwrap(leader.process?.service)
        let replicator = service.replicator
        let position = replicator.replica(slot).log.position
        stallLeader(for: .seconds(3))
        leader.receive { [cold, slot = slot!] in
            $0.coordinator.submit(
                .set(value: [1], ttlMilliseconds: nil), key: cold, slot: slot, consistency: .quorum, token: 1 << 39)
        }
        ring.world.run(for: .milliseconds(1_500))
        XCTAssertEqual(service.admission.parkedRefusals, 1)
        XCTAssertEqual(leader.process?.coordinator.requestsInFlight, 0)
        ring.world.run(for: .seconds(3))
        XCTAssertEqual(replicator.replica(slot).log.position, position)
    }

    func test_write_behindALongCommand_isHeld_althoughTheDiskIsOverloaded() throws {
        let service = try XCTUnwrap(leader.process?.service)
        let replicator = service.replicator
        let leadership = try XCTUnwrap(replicator.replica(slot).leadership)
        let epoch = replicator.replica(slot).epoch
        let request = ForwardedRequest(
            number: 0, request: RequestID(origin: 1, number: 1), slot: slot, epoch: epoch, firstEpoch: epoch, isResend: false,
            consistency: .quorum, key: [], operation: .procedure(.inquiry()))
        service.lockTable.set(
            longCommand: LongCommand(.inquiry(), for: request, from: .coordinator, at: slot, now: replicator.now), at: slot,
            leadership.replica)
        stallLeader(for: .seconds(3))
        leader.receive { [cold, slot = slot!] in
            $0.coordinator.submit(
                .set(value: [1], ttlMilliseconds: nil), key: cold, slot: slot, consistency: .quorum, token: 1 << 39)
        }
        ring.world.run(for: .milliseconds(20))
        XCTAssertEqual([service.parking.parkedCount, service.waitingRequests.waiting(in: leadership.replica).count], [0, 1])
    }

    func test_attempt_thatMissesAndOverruns_makesNoOtherProcedureLong() throws {
        let service = try XCTUnwrap(leader.process?.service)
        service.cold.beginAttempt()
        XCTAssertNil(service.keyspace.tableEntry(cold, in: slot))
        service.runState.noteOverrun(in: slot)
        XCTAssertFalse(service.cold.endAttempt())
        XCTAssertNil(service.runState.overrun)
    }
}
