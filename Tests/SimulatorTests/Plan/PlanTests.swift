import TorcCluster
import TorcModel
import XCTest

@testable import TorcSimulator

/// The seed decides the plan, all of it and for ever.
final class PlanTests: XCTestCase {
    private func plan(_ seed: UInt64, faults: Set<FaultKind>? = nil) -> Plan {
        var request = PlanRequest(seed: seed)
        request.faults = faults
        return .made(by: request)
    }

    private func settings(_ plan: Plan) -> String {
        "\(plan.settings) \(plan.nodes) \(plan.members) \(plan.span)"
    }

    func test_plan_ofOneSeed_isAlwaysTheSame() {
        for seed in UInt64(0)..<50 {
            let (one, other) = (plan(seed), plan(seed))
            XCTAssertEqual(one.steps, other.steps)
            XCTAssertEqual(one.clients, other.clients)
            XCTAssertEqual(settings(one), settings(other))
        }
    }

    func test_plan_ofOtherSeeds_isAnother() {
        let plans = (UInt64(0)..<50).map { plan($0) }
        for (index, one) in plans.enumerated() {
            for other in plans[..<index] {
                XCTAssertNotEqual(one.clients, other.clients)
                XCTAssertNotEqual(settings(one), settings(other))
                if !one.steps.isEmpty { XCTAssertNotEqual(one.steps, other.steps) }
            }
        }
    }

    func test_plan_steps_areInOrderAndBeginWithinTheTime() {
        for seed in UInt64(0)..<50 {
            let plan = plan(seed)
            XCTAssertEqual(plan.steps.map(\.at), plan.steps.map(\.at).sorted())
            for step in plan.steps.prefix(1) { XCTAssertLessThan(step.at, plan.span) }
            XCTAssertGreaterThanOrEqual(plan.nodes, plan.members)
        }
    }

    func test_plan_withoutFaults_hasNoSteps() {
        for seed in UInt64(0)..<50 {
            let plan = plan(seed, faults: [])
            XCTAssertEqual(plan.steps, [])
            XCTAssertEqual(plan.settings.packetLossPermille, 0)
            XCTAssertEqual(plan.settings.skewMax, .zero)
            XCTAssertFalse(plan.clients.isEmpty)
        }
    }

    func test_plans_ofDefaultSeeds_drawEveryKind() {
        let plans = (UInt64(1)...60).map { plan($0) }
        XCTAssertEqual(Fault.names.subtracting(plans.flatMap { $0.steps.map(\.fault.name) }), [])
        XCTAssertTrue(plans.contains { $0.settings.reader != nil })
        XCTAssertTrue(plans.contains { $0.settings.hasChannels })
    }

    func test_plans_ofDefaultSeeds_areMostlyFoundedWithAuto() {
        let layouts = (UInt64(1)...60).map { plan($0).settings.layout }
        XCTAssertEqual(Set(layouts), [.auto, .oneShard, .always, .single])
        XCTAssertGreaterThanOrEqual(layouts.count { $0 == .auto }, 36)
    }

    func test_plan_ofOneKindOfFault_hasThatKind() {
        for kind in FaultKind.allCases {
            let plans = (UInt64(0)..<8).map { plan($0, faults: [kind]) }
            let workloads: [FaultKind: KeyPath<WorldSettings, Bool>] = [
                .script: \.hasScripts, .collection: \.hasCollections, .relocation: \.hasRelocations, .long: \.hasLongCommands,
                .flush: \.hasFlushes, .tracking: \.hasTracking, .across: \.hasCrossSlot, .feed: \.hasFollower,
            ]
            if let isOn = workloads[kind] {
                XCTAssertTrue(plans.allSatisfy { $0.steps.isEmpty && $0.settings[keyPath: isOn] })
                continue
            }
            if kind == .aged {
                XCTAssertTrue(plans.allSatisfy { $0.steps.isEmpty && $0.settings.firstSequence > 0 })
                continue
            }
            if kind == .founding {
                XCTAssertTrue(plans.allSatisfy { $0.steps.isEmpty && $0.settings.isFoundedFromList })
                continue
            }
            if kind == .async {
                XCTAssertTrue(plans.allSatisfy { $0.steps.isEmpty && $0.settings.serving.alwaysAsync != nil })
                continue
            }
            if kind == .cache {
                XCTAssertTrue(plans.allSatisfy { $0.steps.isEmpty && $0.settings.cachePolicy != nil })
                continue
            }
            if kind == .pubsub {
                XCTAssertTrue(plans.allSatisfy { $0.steps.isEmpty && $0.settings.hasChannels })
                continue
            }
            if kind == .cold {
                XCTAssertTrue(plans.allSatisfy { $0.steps.isEmpty && $0.settings.hasColdEntries })
                continue
            }
            if let layout = [FaultKind.shard: DatabaseLayout.oneShard, .spread: .always, .single: .single][kind] {
                XCTAssertTrue(plans.allSatisfy { $0.steps.isEmpty && $0.settings.layout == layout })
                continue
            }
            if kind == .loss {
                XCTAssertTrue(plans.allSatisfy { $0.steps.isEmpty && $0.settings.packetLossPermille > 0 })
                continue
            }
            let faults = plans.flatMap { $0.steps.map(\.fault) }
            XCTAssertTrue(plans.allSatisfy { !$0.steps.isEmpty }, "\(kind)")
            for name in names(of: kind) {
                XCTAssertTrue(faults.contains { $0.name == name }, "\(kind) never makes \(name)")
            }
            // What mends is always there.
            let expected = names(of: kind).union(["restart", "restartAll", "healAll"])
            XCTAssertEqual(Set(faults.map(\.name)).subtracting(expected), [], "\(kind)")
        }
    }

    private func names(of kind: FaultKind) -> Set<String> {
        switch kind {
        case .crash: ["crash"]
        case .power: ["power", "powerAll"]
        case .pause: ["pause"]
        case .partition: ["clog", "unclog", "isolate", "split", "stallDisk"]
        case .breaks: ["breakConnection"]
        case .loss, .script, .collection, .relocation, .founding, .pubsub, .flush, .long, .async, .cold, .cache, .tracking,
            .across, .aged, .shard, .spread, .single, .feed:
            []
        case .convert: ["convert"]
        case .degrade: ["stallDisk", "slowWay", "pause", "fillDisk", "losePackets", "loseLargePackets", "drain"]
        case .lease: ["drift", "isolate"]
        case .slow: ["slowWay"]
        case .clock: ["jumpClock", "drift"]
        case .misset: ["missetClock"]
        case .disk: ["stallDisk", "failDisk"]
        case .fill: ["fillDisk"]
        case .wipe: ["wipe"]
        case .join: ["join"]
        case .leave: ["leave", "renew", "join"]
        case .stop: ["stop"]
        case .forget: ["crash", "forget"]
        case .move: ["crash", "move"]
        case .maim: ["maim"]
        case .rot: ["rot"]
        case .restore: ["backUp", "putBack", "clog", "unclog", "isolate"]
        case .clone: ["clone"]
        case .settings: ["replicas", "pin"]
        case .reader: ["pause", "breakConnection", "split"]
        }
    }

    func test_plan_request_isKeptTo() {
        var request = PlanRequest(seed: 5)
        request.nodes = 6
        request.span = .seconds(3)
        let plan = Plan.made(by: request)
        XCTAssertEqual(plan.members, 6)
        XCTAssertEqual(plan.span, .seconds(3))
    }
}
