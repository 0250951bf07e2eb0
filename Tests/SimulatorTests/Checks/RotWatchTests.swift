import TorcCluster
import TorcModel
import XCTest

@testable import TorcSimulator

/// A rot excuses little, and not for long.
final class RotWatchTests: XCTestCase {
    func test_rot_excusesReportsOfItsSlotOnly_untilItIsRepaired() throws {
        let ring = SettledRing(.small(clients: [[.one(.set)]]) { $0.replication.scrubInterval = .seconds(1) })
        let world: World = ring.world
        world.workload.start()
        world.run(for: .seconds(1))
        let (slot, begin) = (Slot(key: world.keys[0]), world.now)
        let other = try XCTUnwrap(world.slots.first { $0 != slot })
        world.rot(ring[1], draw: 1)
        XCTAssertEqual(world.checks.rot.overlapping(in: slot, since: begin).count, 1)
        XCTAssertTrue(world.checks.rot.explains("slot \(slot) has digest 1", shards: { [ShardID(startingAt: $0)] }))
        XCTAssertFalse(world.checks.rot.explains("slot \(other) has digest 1", shards: { [ShardID(startingAt: $0)] }))

        world.run(for: .seconds(10))
        XCTAssertNil(world.failure)
        XCTAssertGreaterThan(world.counters.skipped.corruptionReports, 0)
        XCTAssertEqual(world.checks.rot.overlapping(in: slot, since: begin).count, 1)
        XCTAssertEqual(world.checks.rot.overlapping(in: slot, since: world.now).count, 0)
        ring[1].note(.contradiction("slot \(slot) has digest 1"))
        XCTAssertEqual(world.failure?.law, .contradiction)
    }
}
