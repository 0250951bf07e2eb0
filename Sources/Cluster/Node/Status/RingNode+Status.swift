import TorcAdmin
import TorcConsensus
import TorcControl
import TorcCoordination
import TorcModel
import TorcReplication
import TorcWire

/// What STATUS shows of this node.
extension RingNode {

    /// Nil unless this node is cut off.
    package var isolation: Isolation? { coordinator.isolation }
    /// Why this node cannot serve clients; nil if it can.
    package var outage: String? { connectivity.outage }
    /// Why clients should use another node, although this one serves them.
    package var diversion: String? {
        guard isAvoided(me) else { return nil }
        return degradation.map { "this node is degraded: \($0.cause)" } ?? "this node is drained: torc UNDRAIN \(me) ends that"
    }
    package var degradation: Degradation? { health.ownCause }
    package var roundTrips: [NodeID: Duration] { health.roundTrips }
    package var isDrained: Bool { replicator.targets.leaderRules.drained.contains(me) }
    package func isAvoided(_ node: NodeID) -> Bool { replicator.fitness.isDegraded(node) || health.drained.contains(node) }
    package var brokenLinks: [(peer: NodeID, relay: NodeID?)] { connectivity.brokenLinks }
    package var keys: KeySurvey { KeySurvey(local: self, surveys: surveys, replicator: replicator) }
    /// The members of slots, each set with the number of its slots.
    package var slotCountsByMembers: [[Member]: Int] { replicator.configurations.slotCounts }
    package var redundancy: Redundancy { redundancy(without: []) }

    package func redundancy(without absent: Set<NodeID>) -> Redundancy {
        Redundancy(at: self, slotCounts: slotCountsByMembers, replicas: replicas, without: absent)
    }

    /// Nil if the ring has never had that node.
    package func departure(of node: NodeID) -> DepartureReport? { departure.report(on: node) }
    package func relayedLink(to node: NodeID) -> (id: UInt64, relay: NodeID)? { relays.link(to: node) }
    package func testimony(of member: Member) -> Testimony? { diskGuard.testimony(of: member) }

    /// Calls `take` once the keys that are counted include those whose writes have been answered.
    package func requestStatus(_ take: @escaping (NodeStatus) -> Void) {
        service.provisional.afterCommits { [unowned self] _ in
            statusTakers.append(take)
            requestEndOfTurn()
        }
    }

    package func status() -> NodeStatus {
        let status: NodeStatus = service.status()
        return NodeStatus(
            targets: status.targets, holds: status.holds, leads: status.leads, keys: status.keys,
            keysLed: status.keysLed, bytes: status.bytes,
            waiting: status.waiting + evictionsThatWait() + readiness + recovery + farewell, notes: notes)
    }

    /// What this node knows beside its slots, and what the process around it does.
    private var notes: StatusNotes {
        StatusNotes(
            figures: (replicator.readReplicas.lag.map { [.init(name: "lag_ms", value: Int64(clamping: $0.wholeMilliseconds))] }
                ?? [])
                + gatewayFigures + healthFigures,
            warnings: networkWarnings + clockWarnings + replicator.capacity.shortageWarnings + service.admission.lockWarnings
                + configurationWarnings + [degradation == .full ? nil : degradation?.warning].compactMap(\.self),
            databases: service.memory.databaseFigures())
            + host.condition
    }

    package var networkWarnings: [String] {
        protocolRefusals.warnings(now: now) + connectivity.warnings + addressProblems.warnings
            + replicator.readReplicas.lagWarnings
    }
    package var clockWarnings: [String] { ownClock.warnings }
    package var configurationWarnings: [String] {
        settingsEditor.warnings
            + EpochBudget.warnings(highestEpoch: replicator.configurations.highestEpoch)
    }

    private var gatewayFigures: [StatusNotes.Figure] {
        linkedGateways.isEmpty ? [] : [StatusNotes.Figure(name: "gateways", value: Int64(linkedGateways.count))]
    }

    private var healthFigures: [StatusNotes.Figure] {
        (degradation.map { [StatusNotes.Figure(name: Degradation.figure, value: $0.rawValue)] } ?? [])
            + (isDrained ? [StatusNotes.Figure(name: LeaderRules.drainedFigure, value: 1)] : [])
    }

    private var recovery: [NodeStatus.Waiting] {
        degradation.map { [NodeStatus.Waiting(what: "recovery", waitingFor: "its \($0.suspects), because \($0.cause)")] } ?? []
    }

    private var farewell: [NodeStatus.Waiting] {
        guard phase == .left, !departure.isFarewellHeard else { return [] }
        let whom = linkedNodes.isEmpty ? "a node in reach" : linkedNodes.map(\.text).joined(separator: ", ")
        return [.init(what: "farewell", waitingFor: "\(whom) to know that this node has left")]
    }

    private var readiness: [NodeStatus.Waiting] {
        guard phase == .catchingUp || phase == .returning else { return [] }
        return [.init(what: "readiness", waitingFor: unreadiness ?? "its next check of readiness")]
    }

    private func evictionsThatWait() -> [NodeStatus.Waiting] {
        guard let membership, !settings.isReader, phase.isActive else { return [] }
        return ring.records.compactMap { record in
            guard record.status < .down, let since = membership.deadSince(record.node) else { return nil }
            let what = "eviction of \(record.node)"
            guard membership.seesMajority else {
                let (alive, all) = (membership.activeAliveCount, membership.activeCount)
                let missed = ring.records.filter { $0.status == .active && membership.liveness(of: $0.node) == .dead }
                let names = missed.map(\.node.text).joined(separator: ", ")
                return .init(
                    what: what, waitingFor: "a majority of the ring to be seen alive (\(alive) of \(all); dead: \(names))")
            }
            let (dead, wanted) = (now.since(since).wholeMicroseconds, settings.evictAfter.wholeMicroseconds)
            let left: UInt64 = UInt64(clamping: wanted).less(UInt64(clamping: dead)) / 1_000_000
            return .init(what: what, waitingFor: "\(record.node) to return; in \(left) s its slots go to the other nodes")
        }
    }
}
