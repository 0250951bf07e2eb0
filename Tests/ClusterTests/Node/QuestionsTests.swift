@testable import TorcControl
import TorcAdmin
import TorcInterface
import TorcModel
import TorcWire
import XCTest

@testable import TorcCluster
@testable import TorcReplication
@testable import TorcMembership

/// What a node asks others for somebody who wants to know.
final class QuestionsTests: XCTestCase {
    private let nodes = TestNodes()

    private func plan(_ change: RingChange, at host: TestHost) -> Result<MovePlan, RefusedChange>? {
        var answer: Result<MovePlan, RefusedChange>?
        nodes.turn(host) { $0.dryRun.plan(of: change) { answer = $0 } }
        nodes.run(until: { answer != nil }, within: .seconds(4))
        return answer
    }

    private func refusal(_ change: RingChange, at host: TestHost) -> String? {
        if case .failure(let refusal)? = plan(change, at: host) { refusal.reason } else { nil }
    }

    // MARK: Plans

    func test_plan_ofWhatCannotBe_saysWhy() throws {
        let ring = nodes.makeRing(2)
        let (known, unknown) = (ring[1].id, try XCTUnwrap(NodeID("x")))
        XCTAssertEqual(refusal(.leave(unknown), at: ring[0]), "there is no node x in this ring")
        XCTAssertEqual(refusal(.join(known), at: ring[0]), "node2 is in the ring already: a new node needs another id")
        for weight in [0, -1, 65] {
            XCTAssertEqual(
                refusal(.join(unknown, weight: weight), at: ring[0]), "a weight is a whole number from 1 to 64, not \(weight)")
        }
        let zone = String(repeating: "z", count: 65)
        XCTAssertEqual(refusal(.join(unknown, zone: zone), at: ring[0]), "the name of a zone has at most 64 bytes")
        XCTAssertNil(refusal(.leave(known), at: ring[0]))
        nodes.turn(ring[1]) { $0.leave() }
        nodes.run(until: { !ring[1].isRunning })
        XCTAssertEqual(refusal(.leave(ring[0].id), at: ring[0]), "node1 is the last node: no other could take its slots")
        XCTAssertEqual(refusal(.leave(known), at: ring[0]), "there is no node node2 in this ring")
        XCTAssertNil(refusal(.join(known), at: ring[0]))
    }

    /// Without a link, or silent: others know what the slots hold, as long as there are any.
    func test_plan_besideNodesThatDoNotAnswer_namesThem() throws {
        let ring = nodes.makeRing(3, replicas: 1)
        XCTAssertTrue(nodes.writeAll(at: ring[0]))
        let whole = try XCTUnwrap(plan(.leave(ring[0].id), at: ring[0])).get()
        XCTAssertEqual(whole.unknownSlots, 0)
        XCTAssertEqual(whole.loads.values.reduce(0) { $0 + $1.then.keys }, UInt64(TestNodes.keys.count))
        let owner = try XCTUnwrap(ring.dropFirst().first { $0.node!.replicator.reporter.slotsLed > 0 })
        ring[0].node?.links.close(to: owner.id)
        let old = try XCTUnwrap(plan(.leave(ring[0].id), at: ring[0])).get()
        XCTAssertEqual(old.silent, [owner.id])
        XCTAssertEqual(old.unknownSlots, owner.node?.replicator.reporter.slotsLed)
        ring[0].node?.links.open(to: owner.id, isGateway: false)
        nodes.isSilenced = { $0 === owner }
        XCTAssertEqual(try XCTUnwrap(plan(.leave(ring[0].id), at: ring[0])).get().silent, [owner.id])
    }

    // MARK: Copies of a key

    func test_copies_areWhatEachMemberHas() throws {
        let ring = nodes.makeRing(3)
        let key = TestNodes.keys[0]
        guard case .written(let version, _, _) = nodes.ask(ring[0], .set(value: key, ttlMilliseconds: nil), key, at: .all) else {
            return XCTFail("not written")
        }
        var copies: [NodeID: KeyCopy]?
        func ask(_ key: [UInt8]) {
            copies = nil
            nodes.turn(ring[0]) { $0.keys.copies(of: key) { copies = $0 } }
            nodes.run(until: { copies != nil }, within: .seconds(4))
        }
        nodes.run(for: .milliseconds(500))
        ask(key)
        XCTAssertEqual(copies, Dictionary(uniqueKeysWithValues: ring.map { ($0.id, KeyCopy(version: version, waiting: nil)) }))
        nodes.isSilenced = { $0 === ring[1] }
        ask(key)
        XCTAssertEqual(copies?.keys.sorted(), [ring[0].id, ring[2].id])
        XCTAssertEqual(ring[0].node?.silenceReason(of: ring[1].id), "node2 did not answer in time")
    }

    // MARK: Orders

    func test_leave_isForAnyNodeToSay_andCanBeCalledBack() {
        let ring = nodes.makeRing(3)
        XCTAssertEqual(nodes.administer("LEAVE x", at: ring[0]), .refused("there is no node x in this ring"))
        XCTAssertEqual(
            nodes.administer("LEAVE node3 -cancel", at: ring[0]), .refused("node3 is not about to leave: nothing was done"))
        XCTAssertEqual(nodes.administer("LEAVE node3", at: ring[0]), .done("node3 hands its slots over and ends then"))
        XCTAssertEqual(ring[2].node?.phase, .leaving)
        XCTAssertEqual(
            nodes.administer("LEAVE node3 -cancel", at: ring[1]), .done("node3 stays, and takes its share of the slots again"))
        XCTAssertTrue(nodes.run(until: { ring[2].node?.phase == .ready && self.nodes.areAtRest(ring) }))
        for host in ring { XCTAssertEqual(host.node?.activeCount, 3) }
        XCTAssertEqual(nodes.administer("LEAVE node3", at: ring[2]), .done("node3 hands its slots over and ends then"))
        XCTAssertTrue(nodes.run(until: { ring[2].exitCode == 0 }))
        let proof = ring[2].notices.filter { $0.hasPrefix("handed over: ") }
        XCTAssertEqual(proof.count, 1, "\(proof)")
        XCTAssertTrue(
            proof.allSatisfy { $0.hasPrefix("handed over: \(TestNodes.slots.count) slots") && $0.hasSuffix(" to node1, node2") })
        _ = nodes.administer("LEAVE node2", at: ring[0])
        XCTAssertTrue(nodes.run(until: { ring[1].exitCode == 0 }))
        XCTAssertEqual(
            nodes.administer("LEAVE node1", at: ring[0]),
            .refused("no other node is there that could take its slots: nothing was done"))
    }

    /// Neither has heard of the other one's.
    func test_leave_ofBothNodesAtOnce_oneGoesAndTheOtherIsRefused() throws {
        for order in [[0, 1], [1, 0]] {
            nodes.hosts.forEach(nodes.bury)
            let ring = nodes.makeRing(2)
            XCTAssertTrue(nodes.writeAll(at: ring[0]))
            var answers: [Int: AdministrationAnswer] = [:]
            for index in order {
                nodes.turn(ring[index]) {
                    $0.onAdministered = { _, answer in answers[index] = answer }
                    $0.administer("LEAVE \(ring[index].id)", token: 1)
                }
            }
            XCTAssertTrue(nodes.run(until: { answers.count == 2 }, within: .seconds(1)))
            XCTAssertEqual(answers[0], .done("node1 hands its slots over and ends then"))
            guard case .refused(let reason) = answers[1] else { return XCTFail("\(answers)") }
            XCTAssertTrue(reason.hasPrefix("no other node is there that could take its slots (node1 "), reason)
            XCTAssertTrue(nodes.run(until: { ring[0].exitCode == 0 }))
            XCTAssertEqual(ring[1].node?.replicator.reporter.slotsHeld, TestNodes.slots.count)
        }
    }

    func test_leave_ofSeveralAtOnce_whereOneStays_isForAll() {
        let ring = nodes.makeRing(4)
        var answers: [AdministrationAnswer] = []
        for host in ring[..<3] {
            nodes.turn(host) {
                $0.onAdministered = { _, answer in answers.append(answer) }
                $0.administer("LEAVE \(host.id)", token: 1)
            }
        }
        XCTAssertTrue(nodes.run(until: { answers.count == 3 }, within: .seconds(1)))
        XCTAssertTrue(nodes.run(until: { ring[..<3].allSatisfy { $0.exitCode == 0 } }), "\(answers)")
        XCTAssertEqual(ring[3].node?.replicator.reporter.slotsHeld, TestNodes.slots.count)
    }

    func test_leave_ofWhoDoesNotAnswer_isUnknown() {
        let ring = nodes.makeRing(2)
        nodes.isSilenced = { $0 === ring[1] }
        XCTAssertEqual(
            nodes.administer("LEAVE node2", at: ring[0]), .unknown("node2 did not answer in time; STATUS shows whether it leaves")
        )
    }

    func test_departure_whereItHasEnded_allOthersHaveTheProof() throws {
        let ring = nodes.makeRing(4)
        XCTAssertTrue(nodes.writeAll(at: ring[0]))
        let leaver = ring[3]
        XCTAssertTrue(nodes.run(until: { self.nodes.areAtRest(ring) }))
        let held = try XCTUnwrap(leaver.node?.replicator.reporter.slotsHeld)
        let before = ring[0].node?.departure(of: leaver.id)
        XCTAssertEqual(before?.record.status, .active)
        XCTAssertEqual(before?.slotsLeft, held)
        XCTAssertNil(before?.proof)
        XCTAssertNil(ring[0].node?.departure(of: try XCTUnwrap(NodeID("x"))))
        _ = nodes.administer("LEAVE node4", at: ring[1])
        XCTAssertTrue(nodes.run(until: { leaver.exitCode == 0 }))
        for host in ring[..<3] {
            let report = try XCTUnwrap(host.node?.departure(of: leaver.id))
            XCTAssertEqual(report.slotsLeft, 0)
            let groups = try XCTUnwrap(report.proof?.groups)
            XCTAssertEqual(groups.map(\.members), [ring[..<3].map(\.id)])
            XCTAssertEqual(groups.map(\.isCompared), [true])
            XCTAssertEqual(groups[0].slots.count, held)
        }
    }

    // MARK: Purges

    private func purge(_ host: TestHost) -> PurgeReport? {
        var report: PurgeReport?
        nodes.turn(host) { $0.purge { report = $0 } }
        nodes.run(until: { report != nil }, within: .seconds(8))
        return report
    }

    /// A ring to which a fourth node comes, at the moment when somebody still has what nobody needs.
    private func ringWithSurplus() throws -> (ring: [TestHost], holder: TestHost) {
        let ring = nodes.makeRing(3, slots: Array(Set(Slot.all.prefix(60) + TestNodes.slots)).sorted())
        XCTAssertTrue(nodes.writeAll(at: ring[0]))
        var settings = TestNodes.settings(4)
        settings.slots = ring[0].settings.slots
        nodes.join(settings, through: ring[0])
        var holder: TestHost?
        nodes.run(until: {
            holder = ring.first { $0.node?.replicator.surplusCopies.surplusReplicas.isEmpty == false }
            return holder != nil
        })
        return (ring, try XCTUnwrap(holder))
    }

    func test_purge_givesUpWhatIsProvenElsewhere_andSaysHowMuch() throws {
        let (_, holder) = try ringWithSurplus()
        let held = try XCTUnwrap(holder.node?.replicator.reporter.slotsHeld)
        let report = try XCTUnwrap(purge(holder))
        XCTAssertGreaterThan(report.copies, 0)
        XCTAssertEqual(held - (holder.node?.replicator.reporter.slotsHeld ?? 0), Int(report.copies))
        XCTAssertEqual(report.left, 0)
        nodes.run(until: { self.nodes.areAtRest(self.nodes.hosts) })
        let again = purge(holder)
        XCTAssertEqual(again, PurgeReport(copies: 0, keys: 0, bytes: 0, left: 0, waitingFor: nil))
    }

    func test_purge_ofWhatNobodyProves_keepsIt_andSaysWhy() throws {
        let (ring, holder) = try ringWithSurplus()
        nodes.isSilenced = { $0 !== holder }
        let report = try XCTUnwrap(purge(holder))
        XCTAssertEqual(report.copies, 0)
        XCTAssertGreaterThan(report.left, 0)
        XCTAssertNotNil(report.waitingFor)
        nodes.isSilenced = { _ in false }
        // What was lost is lost on these connections.
        for host in ring { nodes.closeLinks(of: host) }
        XCTAssertTrue(nodes.run(until: { self.nodes.areAtRest(ring) }))
    }
}
