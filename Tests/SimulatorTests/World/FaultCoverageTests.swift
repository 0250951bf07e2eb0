import TorcBase
import TorcCluster
import XCTest

@testable import TorcSimulator

/// Worlds as the seeds make them see every fault do something: what is never performed proves nothing.
final class FaultCoverageTests: XCTestCase {
    private static let seedsMax: UInt64 = 30

    func test_faults_ofDefaultSeeds_allHappenWithEffect() {
        var effective: Set<String> = []
        // Default seeds draw these too (`PlanTests`), but seldom where they can take effect.
        let apart: [(kinds: Set<FaultKind>, names: Set<String>)] = [
            ([.restore, .crash], ["backUp", "putBack"]), ([.clone], ["clone"]), ([.maim, .join], ["maim"]),
            ([.fill], ["fillDisk"]), ([.settings], ["replicas", "pin"]), ([.forget], ["forget"]), ([.leave], ["renew"]),
            ([.convert], ["convert"]), ([.degrade], ["losePackets", "loseLargePackets", "drain"]),
        ]
        let common = Fault.names.subtracting(apart.flatMap(\.names))
        for seed in 1...Self.seedsMax where !common.isSubset(of: effective) {
            effective.formUnion(effectiveFaults(PlanRequest(seed: seed)))
        }
        for (kinds, names) in apart {
            for seed in 1...Self.seedsMax where !names.isSubset(of: effective) {
                var request = PlanRequest(seed: seed)
                request.faults = kinds
                effective.formUnion(effectiveFaults(request))
            }
        }
        XCTAssertEqual(Fault.names.subtracting(effective), [])
    }

    private func effectiveFaults(_ request: PlanRequest) -> Set<String> {
        var effective: Set<String> = []
        let world = World(.made(by: request))
        world.beforeFault = { [unowned world] fault in
            let before = self.effect(of: fault, in: world)
            return { if self.effect(of: fault, in: world) != before { effective.insert(fault.name) } }
        }
        world.run()
        return effective
    }

    /// A number that is another after `fault` if it did anything, whatever else happens in that moment.
    private func effect(of fault: Fault, in world: World) -> Int {
        let nodes = world.nodes
        let clogs = world.network.cloggedWays.count
        // Of what leaves no mark that lasts it counts where there was something to do.
        let faults = Int(truncatingIfNeeded: world.counters.faults)
        switch fault {
        case .crash(let number, nil), .power(let number, _), .join(let number), .restart(let number):
            return nodes[number].isUp ? 1 : 0
        case .crash(let number, _): return nodes[number].effectsLeft ?? -1
        case .powerAll, .restartAll: return nodes.count { $0.isUp }
        case .wipe(let number), .renew(let number): return Int(nodes[number].disk.diskID.rawValue)
        case .move(let number): return nodes[number].addressNumber
        case .backUp(let number): return nodes[number].backup == nil ? 0 : faults
        case .putBack(let number): return world.checks.isLost(nodes[number].member) ? 1 : 0
        case .clone: return nodes.count
        case .pause(let number, _): return nodes[number].isPaused ? 1 : 0
        case .clog, .unclog, .isolate, .split: return clogs
        case .healAll: return clogs > 0 ? faults : 0
        case .breakConnection(let one, let other):
            return nodes[one].links[nodes[other].name]?.brokenAt == nil ? 0 : 1
        case .slowWay(_, _, let factor): return factor > 1 ? faults : 0
        case .losePackets(let number, _), .loseLargePackets(let number, _):
            var random = Random(seed: 1)
            return (0..<100).count {
                _ in world.network.damage.passage(bytes: 2_000, from: number, to: number, now: world.now, &random) > world.now
            }
        case .jumpClock(let number, _, _), .missetClock(let number, _, _):
            return Int(nodes[number].clock.wall(world.now).milliseconds) - Int(world.now.microseconds / 1_000)
        case .drift(let number, _):
            let clock = nodes[number].clock
            let gone = clock.monotonic(world.now + .seconds(1_000)).since(clock.monotonic(world.now))
            return Int(gone.wholeMicroseconds)
        case .stallDisk(let number, _): return nodes[number].isRunning ? faults : 0
        case .fillDisk(let number, _): return nodes[number].disk.shortage == nil ? 0 : faults
        case .failDisk(let number): return nodes[number].mayFail ? 1 : 0
        case .leave(let number), .stop(let number): return nodes[number].mayEnd ? 1 : 0
        case .maim: return world.counters.maimings
        case .forget(let number, _): return nodes[number].isRetired ? 1 : 0
        case .rot: return world.checks.rot.count
        case .replicas(_, let by), .pin(_, _, let by), .drain(_, _, let by): return nodes[by].isRunning ? faults : 0
        case .convert(let by): return world.settings.layout == .always && nodes[by].isRunning ? faults : 0
        }
    }
}
