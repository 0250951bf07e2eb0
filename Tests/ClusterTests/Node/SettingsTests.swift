import TorcDefects
import TorcInterface
import TorcRequests
import TorcTestSupport
import TorcWire
import XCTest

@testable import TorcAdmin
@testable import TorcCluster
@testable import TorcControl
@testable import TorcCoordination
@testable import TorcMembership
@testable import TorcModel
@testable import TorcReplication
@testable import TorcServing

/// What all nodes of a ring go by, whatever their flags say.
final class SettingsTests: XCTestCase {
    private static let slots = (TestNodes.slots + [Slot(key: RingHistory.name)]).sorted()
    private let nodes = TestNodes()

    private func administer(_ text: String, at host: TestHost) -> AdministrationAnswer? {
        var answer: AdministrationAnswer?
        nodes.turn(host) {
            $0.onAdministered = { _, new in answer = new }
            $0.administer(text, token: 1)
        }
        nodes.run(until: { answer != nil }, within: .seconds(10))
        return answer
    }

    private func assertRefused(_ answer: AdministrationAnswer?, _ words: String, line: UInt = #line) {
        guard case .refused(let text) = answer else { return XCTFail("\(answer as Any)", line: line) }
        XCTAssertTrue(text.contains(words), text, line: line)
    }

    /// Whether each slot has so many members, everywhere known.
    private func haveCopies(_ count: Int, _ hosts: [TestHost]) -> Bool {
        hosts.allSatisfy { host in
            Self.slots.allSatisfy { host.node?.replicator.configuration(of: $0)?.members.count == count }
        }
    }

    func test_replicas_ofARunningRing_goUpAndDown_andEverybodyKeepsThem() throws {
        let ring = nodes.makeRing(4, slots: Self.slots)
        let key = TestNodes.keys[0]
        _ = nodes.ask(ring[0], .set(value: [7], ttlMilliseconds: nil), key)
        for copies in [4, 2, 3] {
            guard case .told = administer("REPLICAS \(copies)", at: ring[copies - 1]) else { return XCTFail("refused") }
            XCTAssertTrue(nodes.run(until: { self.haveCopies(copies, ring) }, within: .seconds(60)), "\(copies)")
            guard case .found(let entry) = nodes.ask(ring[1], .get, key) else { return XCTFail("lost") }
            XCTAssertEqual(entry.value, [7])
        }
        XCTAssertEqual(Set(ring.map { $0.node?.sharedSettings?.number }).count, 1)
        XCTAssertTrue(nodes.run(until: { self.nodes.areAtRest(ring) }))
    }

    func test_settings_areOfTheRing_notOfWhoStarts() throws {
        let ring = nodes.makeRing(4, slots: Self.slots)
        XCTAssertTrue(nodes.run(until: { ring.allSatisfy { $0.node?.sharedSettings != nil } }))
        nodes.kill(ring[1])
        guard case .told = administer("REPLICAS 2", at: ring[2]) else { return XCTFail("refused") }
        // One that was away meanwhile, and one that comes with another number.
        let again = try nodes.restart(ring[1])
        var settings = TestNodes.settings(5, replicas: 5)
        settings.slots = Self.slots
        let new = nodes.join(settings, through: ring[0])
        let all = [ring[0], ring[2], ring[3], new, again]
        XCTAssertTrue(nodes.run(until: { self.haveCopies(2, all) }, within: .seconds(60)))
        XCTAssertEqual(Set(all.map { $0.node?.replicas }), [2])
        // And where all start again.
        for host in all { nodes.kill(host) }
        let later = try all.map { try nodes.restart($0) }
        XCTAssertTrue(nodes.run(until: { later.allSatisfy { $0.node?.phase == .ready } }, within: .seconds(60)))
        XCTAssertEqual(Set(later.map { $0.node?.replicas }), [2])
    }

    /// A second ring supplies the record that an author would have written before it died.
    func test_changeOfADeadAuthor_thatTheHistorysLeaderFindsByAnotherRequest_reachesEveryNode() throws {
        for (defect, copies): (Defect?, Set<Int?>) in [(nil, [2]), (.keepFoundSettings, [2, 3])] {
            let (nodes, twins) = (TestNodes(), TestNodes())
            let (ring, twin) = (
                nodes.makeRing(3, slots: Self.slots) { $0.replication.defect = defect }, twins.makeRing(3, slots: Self.slots)
            )
            for each in [nodes, twins] { each.run(for: .seconds(5)) }
            _ = twins.administer("REPLICAS 2", at: twin[0])
            twins.run(for: .seconds(1))
            let record = try XCTUnwrap(twin[0].store.entry(in: RingHistory.slot, key: RingHistory.name))
            let leader = try XCTUnwrap(ring.first { $0.node?.replicator.replica(RingHistory.slot).leadership != nil })
            nodes.turn(leader) {
                $0.coordinator.ask(.write(Write(.set(record.value), for: .forever)), of: RingHistory.name) { _ in }
            }
            nodes.run(for: .milliseconds(20))
            _ = nodes.administer("REPLICAS 2", at: leader)
            nodes.run(for: .seconds(3))
            XCTAssertEqual(Set(ring.map { $0.node?.replicas }), copies)
        }
    }

    func test_parameters_holdAtEveryNodeOnceAnswered_andSurviveARestartOfAll() throws {
        let ring = nodes.makeRing(3, slots: Self.slots)
        guard case .told = administer("RING script-time-limit=500 db1.durability=async", at: ring[1]) else {
            return XCTFail("refused")
        }
        let wanted = ["script-time-limit=500", "db1.durability=async"]
        for host in ring { XCTAssertEqual(host.node?.service.parameters.assigned.map(\.assignment), wanted) }
        nodes.run(until: { false }, within: .seconds(1))
        for host in ring { nodes.kill(host) }
        for host in try ring.map({ try nodes.restart($0) }) {
            XCTAssertEqual(host.node?.service.parameters.assigned.map(\.assignment), wanted)
        }
    }

    func test_parameters_ofANodesConfiguration_onlyFillInWhatTheRingLacks() throws {
        let ring = nodes.makeRing(3, slots: Self.slots)
        guard case .told = administer("RING db1.maxmemory=1000", at: ring[1]) else { return XCTFail("refused") }
        var settings = TestNodes.settings(4, replicas: 3)
        settings.slots = Self.slots
        settings.parameters = Parameters([1, 2].map { Parameter(.init(.maxmemory, of: $0), 5) })
        _ = nodes.join(settings, through: ring[0])
        let wanted = ["db1.maxmemory=1000", "db2.maxmemory=5"]
        XCTAssertTrue(nodes.run(until: { ring[2].node?.service.parameters.assigned.map(\.assignment) == wanted }))
    }

    func test_whatTheRingHasTooFewNodesFor_isRefused_orWaits() {
        let ring = nodes.makeRing(2, slots: Self.slots)
        XCTAssertTrue(nodes.run(until: { ring.allSatisfy { $0.node?.sharedSettings != nil } }))
        assertRefused(administer("REPLICAS 4", at: ring[0]), "the ring has 2 nodes; nothing was changed")
        assertRefused(administer("REPLICAS 0", at: ring[0]), "1 to 7 copies")
        XCTAssertEqual(ring[0].node?.replicas, 3)
        guard case .told = administer("REPLICAS 4 -when-possible", at: ring[0]) else { return XCTFail("refused") }
        XCTAssertEqual(
            ring[0].node?.status().notes.warnings, ["each key is to have 4 copies, but the ring has 2 nodes"])
    }

    func test_pins_leadThroughJoinsDeathsAndRestarts_untilTheyAreTakenAway() throws {
        let ring = nodes.makeRing(4, slots: Self.slots)
        XCTAssertTrue(nodes.run(until: { ring.allSatisfy { $0.node?.sharedSettings != nil } }))
        let slot = TestNodes.slots[1]
        func primary(_ host: TestHost) -> NodeID? { host.node?.replicator.configuration(of: slot)?.primary.node }
        let first = try XCTUnwrap(primary(ring[0]))
        let chosen = try XCTUnwrap(ring.first { $0.id != first && $0 !== ring[0] })
        let other = try XCTUnwrap(ring.first { $0 !== chosen && $0 !== ring[0] })
        assertRefused(administer("PIN \(slot) nobody", at: ring[0]), "there is no active node nobody in this ring")
        assertRefused(administer("UNPIN \(slot)", at: ring[0]), "is where the rules say")
        guard case .told = administer("PIN \(slot) \(chosen.id) \(other.id)", at: ring[0]) else { return XCTFail("refused") }
        XCTAssertTrue(nodes.run(until: { primary(ring[0]) == chosen.id }, within: .seconds(60)))
        guard case .told(.settings(let settings)) = administer("PINS", at: other) else { return XCTFail("refused") }
        XCTAssertEqual(settings.pins, [.init(slot: slot, nodes: [chosen.id, other.id])])
        // Served elsewhere while it is away, and back.
        nodes.kill(chosen)
        XCTAssertTrue(nodes.run(until: { primary(ring[0]) != chosen.id }, within: .seconds(60)))
        let again = try nodes.restart(chosen)
        XCTAssertTrue(nodes.run(until: { primary(ring[0]) == again.id }, within: .seconds(60)))
        guard case .told = administer("UNPIN \(slot)", at: again) else { return XCTFail("refused") }
        XCTAssertTrue(nodes.run(until: { primary(ring[0]) == first }, within: .seconds(60)))
    }

    /// As after a repair that began the slot anew, or with folders that were put back.
    func test_historyThatWasSetBack_goesOnBehindWhatNodesKnow() throws {
        let ring = nodes.makeRing(3, slots: Self.slots)
        XCTAssertTrue(nodes.run(until: { self.history(ring[0]).count == 4 }))
        var later = RingSettings(number: 50, replicas: 2, pins: [.init(slot: TestNodes.slots[0], nodes: [ring[2].id])])
        later.layout = .auto
        for host in ring { nodes.turn(host) { $0.replicatedSettings.adopt(later) } }
        XCTAssertTrue(nodes.run(until: { self.haveCopies(2, ring) && self.history(ring[0]).count == 1 }, within: .seconds(60)))
        XCTAssertEqual(history(ring[1]), ["the history was set back; its settings are those of change 50"])
        guard case .told = administer("REPLICAS 3", at: ring[1]) else { return XCTFail("refused") }
        XCTAssertTrue(nodes.run(until: { self.haveCopies(3, ring) }, within: .seconds(60)))
        (later.number, later.replicas) = (52, 3)
        XCTAssertEqual(ring[2].node?.sharedSettings, later)
    }

    /// What HISTORY says, without numbers and times.
    private func history(_ host: TestHost) -> [String] {
        guard case .told(.history(let changes, _)) = administer("HISTORY", at: host) else { return ["refused"] }
        return changes.map(\.words)
    }

    func test_history_hasWhatCameAndWent_inOneOrder_throughTheDeathOfAny() throws {
        let ring = nodes.makeRing(4, slots: Self.slots)
        let joined = (1...4).map { "node\($0) joined, at 127.0.0.1:700\($0)" }
        XCTAssertTrue(nodes.run(until: { self.history(ring[3]).count == 5 }))
        XCTAssertEqual(history(ring[0])[0], "each key has 3 copies")
        XCTAssertEqual(Set(history(ring[0]).dropFirst()), Set(joined))
        guard case .told = administer("REPLICAS 2", at: ring[1]) else { return XCTFail("refused") }
        let slot = Slot(key: RingHistory.name)
        let primary = try XCTUnwrap(ring.first { $0.id == ring[0].node?.replicator.configuration(of: slot)?.primary.node })
        let others = ring.filter { $0 !== primary }
        nodes.kill(primary)
        let words = "\(primary.id) was dead for too long: others take its slots over"
        XCTAssertTrue(nodes.run(until: { self.history(others[0]).last == words }, within: .seconds(60)))
        XCTAssertEqual(history(others[1]), history(others[2]))
        XCTAssertEqual(history(others[1])[5], "each key is to have 2 copies, by an operator at node2")
        guard case .told(.past(let past)) = administer("QUERY 6", at: others[0]),
            case .told(.past(let latest)) = administer("QUERY -1", at: others[0])
        else { return XCTFail("refused") }
        XCTAssertEqual([past.replicas, latest.replicas], [2, 2])
        XCTAssertEqual(past.nodes.map(\.record.status), [.active, .active, .active, .active])
        XCTAssertEqual(latest.nodes.filter { $0.record.status == .down }.map(\.record.node), [primary.id])
        for state in [past, latest] {
            XCTAssertEqual(state.places.reduce(0) { $0 + $1.slots.count }, Slot.count)
            XCTAssertEqual(state.nodes.reduce(0) { $0 + $1.slots }, Slot.count * 2)
            XCTAssertEqual(state.nodes.reduce(0) { $0 + $1.leads }, Slot.count)
        }
        XCTAssertTrue(latest.places.allSatisfy { !$0.nodes.contains(primary.id) })
        assertRefused(
            administer("QUERY 99", at: others[0]), "there is no change 99 in the ring's history: changes 1 to 7 are known")
    }

    // MARK: Dry runs

    private func plan(_ change: SettingsChange, at host: TestHost) -> Result<MovePlan, RefusedChange>? {
        var answer: Result<MovePlan, RefusedChange>?
        nodes.turn(host) { $0.dryRun.plan(of: .settings(change)) { answer = $0 } }
        nodes.run(until: { answer != nil }, within: .seconds(10))
        return answer
    }

    private func members(_ host: TestHost) -> [Slot: [NodeID]] {
        Dictionary(
            uniqueKeysWithValues: Self.slots.map { slot in
                (slot, host.node?.replicator.configuration(of: slot)?.members.map(\.node) ?? [])
            })
    }

    /// Slot by slot, and who leads.
    func test_dryRun_isWhatTheRealOneDoes_andChangesNothing() throws {
        let ring = nodes.makeRing(4, slots: Self.slots)
        XCTAssertTrue(nodes.run(until: { self.history(ring[3]).count == 5 && self.nodes.areAtRest(ring) }))
        XCTAssertTrue(nodes.writeAll(at: ring[0]))
        let slot = TestNodes.slots[1]
        let absent = try XCTUnwrap(ring.first { members(ring[0])[slot]?.contains($0.id) == false })
        let changes: [SettingsChange] = [
            .replicas(2), .replicas(4), .pin(.init(slot: slot, nodes: [absent.id])), .replicas(3),
            .pin(.init(slot: slot, nodes: [])),
        ]
        for change in changes {
            let (before, known) = (members(ring[0]), history(ring[0]))
            let plan = try XCTUnwrap(plan(change, at: ring[2])).get()
            XCTAssertEqual(history(ring[0]), known, "\(change)")
            XCTAssertFalse(plan.moves.isEmpty && plan.leads.isEmpty, "\(change)")
            var expected = before.mapValues(Set.init)
            for move in plan.moves {
                for slot in move.slots {
                    if let from = move.from { XCTAssertNotNil(expected[slot]?.remove(from), "\(change)") }
                    if let to = move.to { XCTAssertTrue(expected[slot]?.insert(to).inserted == true, "\(change)") }
                }
            }
            var leaders = before.mapValues { $0[0] }
            for lead in plan.leads {
                for slot in lead.slots {
                    XCTAssertEqual(leaders[slot], lead.from, "\(change)")
                    leaders[slot] = lead.to
                }
            }
            guard case .told = administer(change.command, at: ring[1]) else { return XCTFail("\(change)") }
            // Not before all have heard of it.
            nodes.run(for: .seconds(2))
            XCTAssertTrue(nodes.run(until: { self.nodes.areAtRest(ring) }, within: .seconds(60)), "\(change)")
            XCTAssertEqual(members(ring[0]).mapValues(Set.init), expected, "\(change)")
            XCTAssertEqual(members(ring[0]).mapValues { $0[0] }, leaders, "\(change)")
        }
    }

    func test_dryRun_isRefusedAsTheRealOne() throws {
        let ring = nodes.makeRing(2, slots: Self.slots)
        XCTAssertTrue(nodes.run(until: { ring.allSatisfy { $0.node?.sharedSettings != nil } }))
        let (slot, nobody) = (TestNodes.slots[0], try XCTUnwrap(NodeID("nobody")))
        let changes: [SettingsChange] = [
            .replicas(5), .pin(.init(slot: slot, nodes: [nobody])), .pin(.init(slot: slot, nodes: [])),
        ]
        for change in changes {
            guard case .failure(let refusal) = plan(change, at: ring[1]),
                case .refused(let reason) = administer(change.command, at: ring[1])
            else { return XCTFail("\(change)") }
            XCTAssertEqual(refusal.reason, reason)
        }
    }

    /// The ring's own entry is in nobody's way.
    func test_settings_areNoKey() {
        let ring = nodes.makeRing(1, slots: Self.slots)
        XCTAssertTrue(nodes.run(until: { ring[0].node?.sharedSettings != nil }))
        let slot = Slot(key: RingHistory.name)
        let query = SlotQuery.keys(after: nil, countMax: 10)
        let neighbour = (0...).lazy.map { Array("\($0)".utf8) }.first { Slot(key: $0) == slot } ?? []
        XCTAssertEqual(nodes.ask(ring[0], .query(query), neighbour), .answer(.keys([], after: nil, total: 0)), "\(slot)")
        XCTAssertEqual(ring[0].node?.service.keyQueries.keysLed().keys, 0)
        XCTAssertEqual(ring[0].node?.status().bytes, 0)
    }

    func test_ringWithSettings_acceptsANodeWithOtherReplicas() {
        var rules = HandshakeRules(own: .sample("server1", disk: 1, port: 1), ring: TestNodes.ring, replicas: 5)
        rules.settings = 2
        let hello = Hello(
            ring: TestNodes.ring, replicas: 3, record: .sample("server2", disk: 2, port: 2), dialled: nil,
            start: NodeStart(life: 1, takesPart: true))
        XCTAssertNil(rules.objection(to: hello, known: nil))
    }
}
