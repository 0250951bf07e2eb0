import TorcAdmin
import TorcCluster
import TorcDefects
import TorcModel
import XCTest

@testable import TorcSimulator

/// Gateways beside a ring of three. Nodes 0 to 2 are its members, and the gateways follow.
final class GatewayTests: XCTestCase {
    private typealias Change = (inout WorldSettings) -> Void

    /// What may happen to a member, and how it ends four seconds later.
    private static let mishaps: [@Sendable (Int) -> (Fault, [Fault])] = [
        { (.crash($0, afterEffects: nil), [.restart($0)]) },
        { (.power($0, isSilent: true), [.restart($0)]) },
        { (.pause($0, for: .seconds(3)), []) },
        { (.isolate($0), [.healAll]) },
        { (.crash($0, afterEffects: nil), [.wipe($0), .restart($0)]) },
    ]

    private func ring(gateways: Int, _ change: Change = { _ in }) -> SettledRing {
        let ring = SettledRing(
            .small {
                $0.unheardBreakPermille = 0
                change(&$0)
            })
        for _ in 0..<gateways { ring.world.addNode(isGateway: true) }
        ring.world.startGateways()
        return ring
    }

    private func settle(_ ring: SettledRing) -> String? {
        _ = ring.world.run(upTo: .seconds(30)) { ring.world.checks.unsettled(in: ring.world) == nil }
        return ring.world.failure.map { "\($0)" } ?? ring.world.checks.unsettled(in: ring.world)
    }

    // MARK: Requests

    func test_anyMishapOfAnyMember_failsNoRequest() {
        for (kind, mishap) in Self.mishaps.enumerated() {
            for member in 0..<3 {
                let seed = UInt64(3 * kind + member + 1)
                let (fault, endings) = mishap(member)
                let steps = [Step(at: .seconds(1), fault: fault)] + endings.map { Step(at: .seconds(5), fault: $0) }
                let load = ClientOperation.load(clients: 4, operations: 400, keys: 12, seed: seed)
                let world = World(
                    .small(seed: seed, span: .seconds(7), steps: steps, clients: load) {
                        ($0.slots, $0.gateways, $0.clientsUseOnlyGateways, $0.hasCollections) = (6, 2, true, true)
                    })
                XCTAssertNil(world.run(), "\(fault)")
                XCTAssertEqual(world.counters.unavailable + world.counters.unanswered, 0, "\(fault)")
                XCTAssertGreaterThan(world.counters.operations, 500)
                XCTAssertEqual(world.gateways.map(\.life), [1, 1], "no gateway starts anew")
            }
        }
    }

    func test_brokenLinkToAMember_isRelayed_andFailsNoRequest() {
        let steps = [Fault.clog(from: 3, to: 0), .clog(from: 0, to: 3)].map { Step(at: .seconds(1), fault: $0) }
        let load = ClientOperation.load(clients: 4, operations: 500, keys: 12)
        let world = World(
            .small(span: .seconds(8), steps: steps, clients: load) {
                ($0.slots, $0.gateways, $0.clientsUseOnlyGateways) = (6, 1, true)
            })
        XCTAssertNil(world.run())
        XCTAssertEqual(world.counters.unavailable + world.counters.unanswered, 0)
    }

    func test_worldsWithAllFaults_keepEveryInvariant() {
        for seed in UInt64(1)...12 {
            var request = PlanRequest(seed: seed)
            request.gateways = 2
            XCTAssertNil(World(.made(by: request)).run(), "torc-sim -replay \(seed) -gateways 2")
        }
    }

    /// Whether a leader answers a gateway's read while no other member can confirm that it still leads.
    private func isReadAnsweredByAnIsolatedLeader(_ change: Change = { _ in }) throws -> Bool {
        let ring = ring(gateways: 1, change)
        let (world, key) = (ring.world!, ring.world.keys[0])
        func read(_ token: UInt64) -> Bool {
            ring[3].receive { _ in _ = ring[3].take(.get, key, .quorum, token: token) }
            world.run(for: .milliseconds(200))
            return ring[3].process?.coordinator.requestsInFlight == 0
        }
        // Only a slot that has been read at its leader takes the short way.
        XCTAssertTrue(read(1 << 50))
        let primary = try XCTUnwrap(ring[3].process?.replicator.configuration(of: Slot(key: key))?.primary)
        let leader = try XCTUnwrap(world.node(named: primary.node)).number
        for other in 0..<3 { world.perform(.clog(from: other, to: leader)) }
        return read(1 << 51)
    }

    func test_readThroughAGateway_waitsForAnotherMember() { XCTAssertFalse(try isReadAnsweredByAnIsolatedLeader()) }

    // MARK: Publish and subscribe

    /// Everybody publishes all the time, except a member during its mishap. Both gateways subscribe.
    /// - Returns: how a gateway's messages differ from what was published; nil if they do not.
    private func missedMessages(
        mishap: (Fault, [Fault]), victim: Int, lasting: Duration = .seconds(4), _ change: Change = { _ in }
    ) -> String? {
        let ring = ring(gateways: 2, change)
        let (world, topic) = (ring.world!, Topic(.channel, [1]))
        var published = [[Int]](repeating: [], count: 5)
        var heard = [3: published, 4: published]
        for number in 3...4 {
            ring[number].receive { process in
                process.channels.onPublication = { _, bytes in
                    heard[number]![Int(bytes[0])].append(Int(bytes[1]) << 8 | Int(bytes[2]))
                }
                process.channels.onInterest(in: topic, subscribers: 1)
            }
        }
        world.run(for: .milliseconds(100))
        var silent: Int?
        func publish(for span: Duration) {
            for _ in 0..<span.wholeMilliseconds / 5 {
                for node in world.nodes where node.number != silent && node.process?.isInRing == true {
                    node.receive { process in
                        process.channels.whenRoom {
                            let count = published[node.number].count
                            published[node.number].append(count)
                            let payload = [node.number, count >> 8, count & 255].map(UInt8.init)
                            _ = payload.withUnsafeBytes { process.channels.publish($0, on: topic) }
                        }
                    }
                }
                world.run(for: .milliseconds(5))
            }
        }
        publish(for: .milliseconds(200))
        silent = victim
        publish(for: .milliseconds(50))
        world.perform(mishap.0)
        publish(for: .seconds(1))
        // Half a second of messages: they do not wait for the member to return.
        guard published[3].count - heard[4]![3].count < 100, published[4].count - heard[3]![4].count < 100 else {
            return "messages between the gateways are held up"
        }
        publish(for: lasting - .seconds(1))
        for fault in mishap.1 { world.perform(fault) }
        // A member that starts again has publishers from its first moment in the ring.
        if mishap.1.contains(.restart(victim)) { silent = nil }
        publish(for: .seconds(2))
        world.run(for: .seconds(1))
        if let trouble = settle(ring) { return trouble }
        for (gateway, lists) in heard {
            for publisher in 0..<5 where publisher != gateway && lists[publisher] != published[publisher] {
                return
                    "gateway \(gateway) heard \(lists[publisher].count) of \(published[publisher].count) from node \(publisher)"
            }
        }
        return published[3].count > 1_000 ? nil : "only \(published[3].count) were published"
    }

    func test_anyMishapOfAnyMember_losesNoMessage() {
        for mishap in Self.mishaps {
            for member in 0..<3 { XCTAssertNil(missedMessages(mishap: mishap(member), victim: member), "\(mishap(member))") }
        }
    }

    /// By then the gateways are dialling a machine that does not answer.
    func test_memberThatReturnsAfterItsLinksTimedOut_losesNoMessage() {
        for milliseconds in [6_300, 7_400, 8_600] {
            XCTAssertNil(
                missedMessages(mishap: Self.mishaps[1](0), victim: 0, lasting: .milliseconds(milliseconds)), "\(milliseconds)")
        }
    }

    // MARK: Coming and going

    /// 200 gateways start, subscribe, and then stop, crash or lose power, some twenty of them at a time.
    private func leftovers(_ change: Change = { _ in }) -> String? {
        let ring = ring(gateways: 0) {
            $0.hasSettings = true
            change(&$0)
        }
        let world = ring.world!
        func state() -> [String] {
            world.nodes.prefix(3).map { node in
                let history = node.disk.live.tables[RingHistory.slot]?[RingHistory.name]
                return "\(node.process!.ring.records) \(history!.version) \(world.counters.configurations)"
            }
        }
        let before = state()
        var served = 0
        for number in 0..<200 {
            let gateway = world.addNode(isGateway: true)
            gateway.start()
            gateway.receive { $0.channels.onInterest(in: Topic(.channel, [UInt8(number)]), subscribers: 1) }
            world.schedule(after: number % 10 == 0 ? .milliseconds(number / 10) : .seconds(1)) {
                if gateway.process?.phase == .ready { served += 1 }
                if number % 3 == 0 {
                    gateway.receive { $0.stop() }
                } else {
                    gateway.end(isMachine: true, isSilent: number % 3 == 1)
                }
            }
            world.run(for: .milliseconds(50))
        }
        if let trouble = settle(ring) { return trouble }
        XCTAssertEqual(served, 180)
        XCTAssertTrue(world.nodes.prefix(3).allSatisfy { $0.process!.channels.interests.allSatisfy(\.isEmpty) })
        return state() == before ? nil : "the ring has changed"
    }

    func test_twoHundredGatewaysThatComeAndGo_leaveNothingBehind() { XCTAssertNil(leftovers()) }

    func test_gatewayThatWasCutOffFromAllNodes_startsAnew() {
        let ring = ring(gateways: 1)
        let name = ring[3].name
        ring.world.perform(.isolate(3))
        ring.world.run(for: .seconds(8))
        XCTAssertNotNil(ring[3].process?.outage)
        ring.world.perform(.healAll)
        XCTAssertNil(settle(ring))
        XCTAssertNotEqual(ring[3].name, name)
    }

    #if DEFECTS
        func test_defectsOfGateways_areFound() {
            XCTAssertTrue(try isReadAnsweredByAnIsolatedLeader { $0.replication.defect = .confirmByGateways })
            XCTAssertNotNil(leftovers { $0.replication.defect = .rememberGateways })
            for (defect, kind) in [(Defect.neverResendInTunnels, 0), (.neverResendInTunnels, 2), (.publishBeforeGatewaysLink, 0)]
            {
                let isFound = (0..<3).contains { member in
                    missedMessages(mishap: Self.mishaps[kind](member), victim: member) { $0.replication.defect = defect } != nil
                }
                XCTAssertTrue(isFound, "\(defect)")
            }
        }
    #endif
}
