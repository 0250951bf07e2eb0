import TorcControl
import TorcMembership
import TorcModel
import TorcReplication
import TorcServing
import TorcWire

/// Drives a node through the phases `leaving`, `left` and `stopping`.
///
/// Invariant: a member that leaves exits with 0 only when it holds no slot. That proves the hand-over, since a copy is dropped only
/// after the slot's leader has seen all members complete, with equal digests. After `leaveTimeout` the node stops and keeps its data.
final class Departure {
    /// How long a stopping node waits without progress: for a successor, and for a leadership transfer that is under way.
    private static let stopPatience: Duration = .milliseconds(300)
    private static let transferPatience: Duration = .seconds(2)
    private static let stopTimeMax: Duration = .seconds(10)
    private static let farewellTime: Duration = .seconds(2)
    /// How long a node that has left keeps trying to tell a peer.
    private static let farewellTimeMax: Duration = .seconds(10)
    private static let cannotLeave: Int32 = 3

    /// The progress of the current phase.
    private var watch: DepartureWatch = DepartureWatch(now: .zero)
    private var proofs: Departures = Departures()
    private var exitCode: Int32 = 0

    private unowned let local: any DepartingNode
    private let settings: NodeSettings
    private let service: ShardService
    private var replicator: Replicator { service.replicator }
    private let surveys: Surveys
    private let isPersistent: Bool

    init(_ local: any DepartingNode, settings: NodeSettings, service: ShardService, surveys: Surveys, isPersistent: Bool) {
        (self.local, self.settings, self.service) = (local, settings, service)
        (self.surveys, self.isPersistent) = (surveys, isPersistent)
    }

    /// True if an operator's command started the departure, and not a signal.
    var isOrdered: Bool { watch.isOrdered }
    var isFarewellHeard: Bool { watch.isFarewellHeard }
    /// The nodes that could take this node's slots.
    var successors: [NodeID] { otherLiveNodes(where: \.takesPlaces) }
    private var otherLeavers: [NodeID] { otherLiveNodes { !$0.isReader && $0.status == .leaving } }

    private func otherLiveNodes(where isWanted: (RingRecord) -> Bool) -> [NodeID] {
        local.ring.records.filter { $0.node != local.me && isWanted($0) && local.membership?.liveness(of: $0.node) == .alive }
            .map(\.node)
    }

    private func enter(_ phase: RingNode.Phase) {
        local.phase = phase
        watch = DepartureWatch(now: local.now)
    }

    // MARK: Leaving

    func beginLeaving(isOrdered: Bool = false) {
        replicator.check(local.phase.isActive, "only an active node begins to leave")
        guard !settings.isReader else { return becomeGone() }
        // Other leavers must hear of this one (`onAllLeaving`).
        guard !successors.isEmpty || !otherLeavers.isEmpty else {
            local.note(
                .error(
                    "cannot leave: no other node can take its \(replicator.reporter.slotsHeld) slots; data kept in \(settings.place)"
                ))
            return local.end(code: Self.cannotLeave)
        }
        local.note(.info("leaves the ring: \(replicator.reporter.slotsHeld) slots go to other nodes"))
        enter(.leaving)
        (watch.slots, watch.isOrdered) = (replicator.reporter.copiedSlots, isOrdered)
        replicator.sync.provenDrops = ShardSet()
        local.membership?.update(status: .leaving, now: local.now)
    }

    func continueLeaving() {
        let left: Int = replicator.reporter.slotsHeld
        guard left > 0 else { return becomeGone() }
        if local.now.since(watch.begunAt) > settings.leaveTimeout { return giveUpLeaving(left) }
        let others: [RingRecord] = local.ring.records.filter { $0.node != local.me && !$0.isReader }
        if others.allSatisfy({ [.leaving, .gone, .down].contains($0.status) }) { onAllLeaving(left) }
        guard local.phase == .leaving, watch.shouldReport(now: local.now) else { return }
        local.requestStatus { [unowned self] status in
            let reasons: [String] = status.waiting.map { "\($0.what) for \($0.waitingFor)" }
            local.note(.info("leaves: \(left) slots are still here; waits: \(reasons.joined(separator: "; "))"))
        }
    }

    /// Signals ask for no consent, so all nodes may be leaving. With data on disk each stops, and its record keeps saying `leaving` so
    /// that none waits for it. With data in memory the node with the highest id stays and takes everything.
    private func onAllLeaving(_ left: Int) {
        guard isPersistent else {
            guard otherLeavers.allSatisfy({ $0 < local.me }) else { return }
            local.note(
                .warning(
                    "stays, since all other nodes leave and what they have is in memory only. It may leave, and all is lost, once they "
                        + "have left"))
            return stay()
        }
        local.note(
            .error(
                "cannot leave: all other nodes leave too, so that none can take its \(left) slots; data kept in \(settings.place)"
            ))
        exitCode = Self.cannotLeave
        beginStopping()
    }

    func stay() {
        enter(.catchingUp)
        local.membership?.update(status: .active, now: local.now)
        local.onStaying()
    }

    private func giveUpLeaving(_ left: Int) {
        let reasons: [String] = service.status().waiting.map { "\($0.what) waits for \($0.waitingFor)" }
        local.note(
            .error(
                "cannot leave within \(settings.leaveTimeout): \(left) slots are not safe elsewhere yet "
                    + "(\(reasons.joined(separator: "; "))); data kept in \(settings.place), start it again with it"))
        exitCode = Self.cannotLeave
        stopInsteadOfLeaving()
    }

    func stopInsteadOfLeaving() {
        local.membership?.update(status: .active, now: local.now)
        local.carryOutEffects()
        local.announceOwnRecord()
        beginStopping()
    }

    // MARK: Having left

    private func becomeGone() {
        replicator.check(settings.isReader || replicator.reporter.slotsHeld == 0, "a node that has left holds no slot")
        local.note(
            .info(
                settings.isReader
                    ? "leaves the ring: no slot counts on a reader"
                    : "all slots are handed over: their new members are complete, with equal digests"))
        let proof: DepartureProof = DepartureProof(
            member: settings.member, groups: replicator.reporter.holders(of: watch.slots))
        for line in replicator.reporter.lines(of: proof) { local.note(.info("handed over: \(line)")) }
        proofs.keep(proof)
        enter(.left)
        local.membership?.update(status: .gone, now: local.now)
        local.carryOutEffects()
        sendFarewell()
    }

    private func sendFarewell() {
        guard !local.has(.leaveSilently) else { return }
        local.announceOwnRecord()
        // The proof goes first, so that a peer which confirms the farewell has it.
        if let proof = proofs.proof(of: settings.member) {
            surveys.ask(local.linkedNodes.map { ($0, .departed(proof)) }) { _ in }
        }
        for node in local.linkedNodes { local.send(.farewell, to: node) }
    }

    func onFarewellHeard() { watch.isFarewellHeard = true }

    /// The ring would wait for a node that left unnoticed, so a peer must confirm. After `farewellTimeMax` the node exits anyway, since
    /// its slots are safe.
    func continueFarewell() {
        let time: Duration = local.now.since(watch.begunAt)
        if watch.isFarewellHeard || local.has(.leaveSilently) {
            let isSpread: Bool = local.membership?.isSpreadingOwnRecord == false && !successors.isEmpty
            guard isSpread || time >= Self.farewellTime else { return }
            local.note(.info("has left the ring"))
            local.end(code: 0)
        } else if time >= Self.farewellTimeMax {
            local.note(.warning("has left the ring, and nobody has heard of it: have it forgotten (FORGET \(local.me))"))
            local.end(code: 0)
        } else if watch.shouldReport(now: local.now) {
            sendFarewell()
        }
    }

    // MARK: Stopping

    func beginStopping() {
        local.note(.info("stops; its data stays in \(settings.place)"))
        enter(.stopping)
        replicator.reconfigurer.onStopping()
        continueStopping()
    }

    /// Waits while transfers make progress: a transfer closes a slot for milliseconds, a failover for much longer.
    func continueStopping() {
        let left: Int = replicator.reporter.slotsLed
        guard left > 0, !local.linkedNodes.isEmpty else { return local.end(code: exitCode) }
        watch.note(left, now: local.now)
        let isStuck: Bool = watch.rests(
            for: replicator.reconfigurer.isTransferring ? Self.transferPatience : Self.stopPatience, now: local.now)
        guard !isStuck, local.now.since(watch.begunAt) < Self.stopTimeMax else { return local.end(code: exitCode) }
        if !replicator.reconfigurer.isTransferring { replicator.reconfigurer.transferLeaderships() }
    }

    // MARK: Other nodes

    func onProof(_ proof: DepartureProof) -> PeerAnswer {
        guard local.isLost(proof.member) else { return .refused("\(proof.member.node) has not left") }
        proofs.keep(proof)
        return .done("known")
    }

    func report(on node: NodeID) -> DepartureReport? {
        guard let record = local.ring.record(of: node) else { return nil }
        let left: Int = replicator.reporter.slotConfigurations.count { $0.configuration.members.contains(record.member) }
        return DepartureReport(
            record: record, liveness: local.liveness(of: node), slotsLeft: left, proof: proofs.proof(of: record.member))
    }
}

/// The node that a `Departure` drives.
protocol DepartingNode: SurveyedNode {
    var phase: RingNode.Phase { get set }
    var membership: Membership? { get }

    func carryOutEffects()
    /// Sends this node's record on every link, without waiting for gossip.
    func announceOwnRecord()
    func onStaying()
    func end(code: Int32)
}
