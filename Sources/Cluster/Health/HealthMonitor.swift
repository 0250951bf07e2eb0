import TorcBase
import TorcControl
import TorcModel
import TorcReplication
import TorcWire

/// Finds the degraded nodes: those that a majority finds clearly slower than the others, and those whose disk is stuck or full
/// (docs/design/handover.md#degraded-nodes). It tells `Fitness`, which steers leadership away from them.
///
/// Invariants:
/// - A peer is compared with the other peers, so load on all nodes degrades nobody.
/// - Nodes count as degraded only while the rest are a majority of the ring.
final class HealthMonitor {
    /// A round trip is slow if it takes this much longer than twice that of the other peers.
    private static let lagMin: Duration = .milliseconds(100)
    /// A disk is stuck once no sync has finished for this long, and stays so for as long afterwards.
    private static let stuckAfter: Duration = .seconds(3)
    /// What a busy link is assumed to carry at least.
    private static let linkBytesPerMicrosecond: Int = 16
    /// How many peers get a padded probe in one round.
    private static let paddedMax: Int = 2
    /// Stands for the round trip to a peer that is lost.
    private static let endless: Duration = .seconds(3_600)

    private unowned let local: any LocalNode
    private unowned let host: any NodeHost
    private let replicator: Replicator
    private let life: UInt64
    private var peers: [NodeID: PeerHealth] = [:]
    private var diskStuckUntil: Instant = .zero
    private var lastRoundAt: Instant = .zero
    private var roundCount: Int = 0
    private var processorTime: Duration = .zero
    /// What is wrong with this node, even if the ring cannot do without it.
    private(set) var ownCause: Degradation?
    /// The drained nodes whose clients have somewhere else to go.
    private(set) var drained: [NodeID] = []

    init(_ local: any LocalNode, host: any NodeHost, replicator: Replicator, life: UInt64) {
        (self.local, self.host, self.replicator, self.life) = (local, host, replicator, life)
    }

    func onProbe(_ probe: HealthProbe, from node: NodeID) {
        let hasRestarted: Bool = peers[node]?.life != probe.life
        if hasRestarted { peers[node] = PeerHealth(life: probe.life) }
        peers[node]?.onProbe(probe, now: local.now)
        if hasRestarted, !replicator.fitness.mayLead(node) { judge(members) }
    }

    /// To the peers whose probes still arrive.
    var roundTrips: [NodeID: Duration] {
        peers.compactMapValues { $0.currentProbe(now: local.now) == nil ? nil : $0.smoothedRoundTrip }
    }

    /// Judges at once, since writes are refused until a full node counts as degraded.
    func onShortageChange() { if roundCount > 0 { judge(members) } }

    func onTick(_ ticks: TickSchedule) {
        guard ticks.isKeepAliveDue(after: local.now.since(lastRoundAt)) else { return }
        (lastRoundAt, roundCount) = (local.now, roundCount + 1)
        if replicator.diskStall > Self.stuckAfter + replicator.sizeAllowance.span { diskStuckUntil = local.now + Self.stuckAfter }
        let members: [NodeID] = members
        if peers.count >= members.count { peers = peers.filter { members.contains($0.key) } }
        let others: [NodeID] = members.filter { $0 != local.me }
        compare(others)
        judge(members)
        sendProbes(to: others)
    }

    private var members: [NodeID] {
        local.ring.records.filter { !$0.isReader && ($0.status == .active || $0.status == .leaving) }.map(\.node)
    }

    private func compare(_ others: [NodeID]) {
        let answered: [Bool] = others.map { peers[$0]?.endRound() ?? false }
        let lags: [Duration] = others.map { replicator.isSilent($0) ? Self.endless : peers[$0]?.lag ?? .zero }
        guard others.count >= 2 else { return }
        let (sorted, middle): ([Duration], Int) = (lags.sorted(), (others.count - 2) / 2)
        let accused: Set<HealthProbe.Complaint> = Set(othersComplaints(others))
        for (index, node) in others.enumerated() {
            // The lower median of the other peers.
            let usual: Duration =
                local.has(.judgeNodesAlone) ? .zero : sorted[lags[index] <= sorted[middle] ? middle + 1 : middle]
            let isSlow: Bool = lags[index] > Self.lagMin + usual * 2
            // A large value holds up the links and loops that it passes through.
            if isSlow, replicator.sizeAllowance.span > .zero { continue }
            if isSlow, lags[index] == Self.endless {
                peers[node]?.rounds.addSilence()
            } else if answered[index] {
                peers[node]?.rounds.add(isSlow: isSlow)
                if let life = peers[node]?.life, accused.contains(.init(node: node, life: life)) { peers[node]?.rounds.second() }
            }
        }
    }

    private func sendProbes(to nodes: [NodeID]) {
        guard !nodes.isEmpty else { return }
        var probe: HealthProbe = HealthProbe(life: life, sentAt: local.now)
        let before: Duration = exchange(&processorTime, with: host.processorTime)
        (probe.work, probe.isDiskStuck, probe.complaints) = (processorTime - before, local.now < diskStuckUntil, ownComplaints)
        for (index, node) in nodes.enumerated() {
            probe.queued = .microseconds(replicator.unsentBytes(to: node) / Self.linkBytesPerMicrosecond)
            probe.echo = peers[node]?.takeEcho(queued: probe.queued, now: local.now)
            probe.isPadded = (index + roundCount * Self.paddedMax) % nodes.count < Self.paddedMax
            local.send(.health(probe), to: node)
        }
    }

    private var ownComplaints: [HealthProbe.Complaint] {
        peers.filter(\.value.rounds.isComplaining).map { HealthProbe.Complaint(node: $0.key, life: $0.value.life) }
            .sorted { $0.node < $1.node }
    }

    private func othersComplaints(_ members: [NodeID]) -> [HealthProbe.Complaint] {
        members.flatMap { peers[$0]?.currentProbe(now: local.now)?.complaints ?? [] }
    }

    private func judge(_ members: [NodeID]) {
        var complaints: [HealthProbe.Complaint: Int] = [:]
        for complaint in ownComplaints + othersComplaints(members) {
            complaints[complaint, default: 0] += 1
        }
        let causes: [Degradation?] = members.map { cause(of: $0, complaints, memberCount: members.count) }
        let broken: [NodeID] = zip(members, causes).filter { $1 != nil || $0 != local.me && replicator.isSilent($0) }.map(\.0)
        let full: [NodeID] = members.filter { replicator.capacity.nodesOutOfSpace.contains($0) && !broken.contains($0) }
        // A full node still serves reads and deletes, so the ring gives up the broken ones first.
        let unfit: [NodeID] =
            [broken + full, broken].first { $0.count * 2 < members.count || local.has(.degradeMajorities) } ?? []
        var verdict: Fitness.Verdict = Fitness.Verdict()
        for (node, cause) in zip(members, causes) {
            if unfit.contains(node), cause != nil || full.contains(node) { verdict.degraded.insert(node) }
            peers[node]?.probation.note(isUnfit: unfit.contains(node), now: local.now)
            if peers[node]?.probation.mayLead(now: local.now) == false, !local.has(.skipProbation) {
                verdict.onProbation.insert(node)
            }
        }
        replicator.onVerdict(verdict)
        let own: Degradation? = members.firstIndex(of: local.me).flatMap { causes[$0] }
        setOwnCause(own ?? (verdict.degraded.contains(local.me) ? .full : nil))
        drained = replicator.targets.leaderRules.drained.filter { node in
            let others: [NodeID] = members.filter { $0 != node && !broken.contains($0) && !unfit.contains($0) }
            return others.count * 2 > members.count && !others.allSatisfy(replicator.targets.leaderRules.drained.contains)
        }
    }

    private func cause(of node: NodeID, _ complaints: [HealthProbe.Complaint: Int], memberCount: Int) -> Degradation? {
        let isStuck: Bool =
            node == local.me ? local.now < diskStuckUntil : peers[node]?.currentProbe(now: local.now)?.isDiskStuck == true
        guard !isStuck else { return .stuckDisk }
        guard let life = node == local.me ? life : peers[node]?.life else { return nil }
        return complaints[HealthProbe.Complaint(node: node, life: life), default: 0] * 2 > memberCount ? .slow : nil
    }

    private func setOwnCause(_ cause: Degradation?) {
        guard exchange(&ownCause, with: cause) != cause else { return }
        local.note(cause.map { .warning($0.warning) } ?? .info("this node is no longer degraded"))
    }
}
