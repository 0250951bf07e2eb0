import TorcBase
import TorcModel
import TorcWire

/// Becoming ready, leaving and stopping.
extension RingNode {
    /// For so long a node that stops waits for somebody who is ready for what it leads, and for what is on its way.
    private static let stopPatience = Duration.milliseconds(300)
    private static let handOverPatience = Duration.seconds(2)
    private static let stopTimeMax = Duration.seconds(10)
    private static let farewellTime = Duration.seconds(2)
    /// For so long a node that nobody knows to have left tries to be heard.
    private static let farewellTimeMax = Duration.seconds(10)
    private static let readinessInterval = Duration.milliseconds(100)
    private static let cannotLeave: Int32 = 3

    /// Hands all slots over to other nodes, leaves the ring for ever and ends: with 0 only when no slot is left
    /// here. That is the proof, since a copy is given up only on the word of the slot's primary that all its present
    /// members durably have everything, and that their digests were seen to be equal (`Replicator+Drop`). What takes
    /// longer than `leaveTimeout` is given up: the data stays.
    package func leave() {
        guard !settings.isGateway else { return stopGateway() }
        switch phase {
        case .joining: endBeforeItBegan()
        case .returning: trial?.mustLeave = true
        case .catchingUp, .ready: beginLeaving()
        case .leaving, .left, .stopping, .over: break
        }
    }

    /// Gives the lead of its slots away and ends; its data stays, to be back soon.
    package func stop() {
        guard !settings.isGateway else { return stopGateway() }
        switch phase {
        case .joining, .returning: endBeforeItBegan()
        case .catchingUp, .ready: beginStopping()
        case .leaving where departure?.isOrdered == true: stopInsteadOfLeaving()
        case .leaving, .left, .stopping, .over: break
        }
    }

    private func endBeforeItBegan() {
        host.note(.info("stops before it was in a ring"))
        end(code: 0)
    }

    /// Every tick.
    func advanceLifecycle() {
        switch phase {
        case .ready, .over: break
        case .joining: watchFounding()
        case .returning: advanceTrial()
        case .catchingUp: checkReadiness()
        case .leaving: continueLeaving()
        case .left: sayFarewell()
        case .stopping: continueStopping()
        }
    }

    // MARK: Ready

    private func checkReadiness() {
        guard now >= nextReadinessCheck else { return }
        nextReadinessCheck = now + RingNode.readinessInterval
        guard unreadiness == nil else { return }
        phase = .ready
        host.nodeIsReady(activeNodes: activeCount)
    }

    /// Why this node is not ready, in words for an operator; nil: nothing is missing.
    package var unreadiness: String? {
        guard !settings.isGateway else { return phase == .ready ? nil : gatewayUnreadiness }
        guard let membership, hasExchanged else { return "word of the ring from another node" }
        guard membership.ownRecord.status == .active else { return "its record to be active again" }
        let expected: [NodeID] = absentFounders.filter { membership.liveness(of: $0) != .dead }
        guard expected.isEmpty else { return "\(expected.map(\.text).joined(separator: ", ")) to join the new ring" }
        guard replicator.targets.ringDigest == ring.digest else { return "its table of targets" }
        if replicator.isOpening { return "the slots that it leads to open" }
        return holdsItsTargets ? nil : "the data of the slots that it should hold"
    }

    private var holdsItsTargets: Bool {
        if let slots = settings.slots { return replicator.holdsItsTargets(of: slots) }
        return replicator.holdsItsTargets(of: Slot.all)
    }

    /// Nodes that take part, this one included.
    package var activeCount: Int { ring.records.count { $0.status == .active } }

    // MARK: Leaving

    /// Who could take slots of this node.
    var otherLiveNodes: [NodeID] {
        ring.records.filter { $0.node != me && $0.takesPlaces && membership?.liveness(of: $0.node) == .alive }.map(\.node)
    }

    private func beginLeaving() {
        guard !settings.isReader else { return becomeGone() }
        // Those that leave themselves are to hear of it (`whenAllLeave`).
        guard !otherLiveNodes.isEmpty || !otherLeavers.isEmpty else {
            host.note(
                .error(
                    "cannot leave: no other node can take its \(replicator.slotsHeld) slots; "
                        + "data kept in \(settings.place)"))
            return end(code: RingNode.cannotLeave)
        }
        host.note(.info("leaves the ring: \(replicator.slotsHeld) slots go to other nodes"))
        phase = .leaving
        departure = DepartureWatch(now: now)
        departure?.slots = replicator.copiedSlots
        replicator.sync.provenDrops = SlotSet()
        membership?.update(status: .leaving, now: now)
    }

    private func continueLeaving() {
        let left = replicator.slotsHeld
        guard left > 0 else { return becomeGone() }
        if let departure, now.since(departure.begunAt) > settings.leaveTimeout { return giveUpLeaving(left) }
        if nobodyStays { whenAllLeave(left) }
        guard phase == .leaving else { return }
        if departure?.shouldReport(now: now) == true {
            requestStatus { [unowned self] status in
                let reasons = status.waiting.map { "\($0.what) for \($0.waitingFor)" }
                host.note(.info("leaves: \(left) slots are still here; waits: \(reasons.joined(separator: "; "))"))
            }
        }
    }

    private func giveUpLeaving(_ left: Int) {
        let reasons = replicator.status().waiting.map { "\($0.what) waits for \($0.waitingFor)" }
        host.note(
            .error(
                "cannot leave within \(settings.leaveTimeout): \(left) slots are not safe elsewhere yet "
                    + "(\(reasons.joined(separator: "; "))); data kept in \(settings.place), start it again with it"))
        exitCode = RingNode.cannotLeave
        stopInsteadOfLeaving()
    }

    private func stopInsteadOfLeaving() {
        membership?.update(status: .active, now: now)
        carryOutEffects()
        tellAll()
        beginStopping()
    }

    private func becomeGone() {
        host.note(
            .info(
                settings.isReader
                    ? "leaves the ring: no slot counts on a reader"
                    : "all slots are handed over: their new members are complete, with equal digests"))
        let proof = DepartureProof(member: settings.member, groups: replicator.whereabouts(of: departure?.slots ?? SlotSet()))
        for line in replicator.lines(of: proof) { host.note(.info("handed over: \(line)")) }
        departures.keep(proof)
        phase = .left
        departure = DepartureWatch(now: now)
        membership?.update(status: .gone, now: now)
        carryOutEffects()
        bidFarewell()
    }

    private func bidFarewell() {
        guard !replicator.has(.leaveSilently) else { return }
        tellAll()
        // First, so that who has heard the farewell has the proof.
        if let proof = departures.proof(of: settings.member) {
            ask(linkedNodes.filter(canBeAsked).map { ($0, .departed(proof)) }) { _ in }
        }
        for node in linkedNodes { send(.farewell, to: node) }
    }

    /// A node of which nobody knows that it has left would be waited for. So somebody must have said that it knows;
    /// who reaches nobody for `farewellTimeMax` ends all the same, since its slots are safe.
    private func sayFarewell() {
        guard let membership, let departure else { return end(code: 0) }
        let time = now.since(departure.begunAt)
        let isSpread = !membership.isSpreadingOwnRecord && !otherLiveNodes.isEmpty
        guard departure.isFarewellHeard || replicator.has(.leaveSilently) else {
            guard time >= RingNode.farewellTimeMax else {
                if self.departure?.shouldReport(now: now) == true { bidFarewell() }
                return
            }
            host.note(.warning("has left the ring, and nobody has heard of it: have it forgotten (FORGET \(me))"))
            return end(code: 0)
        }
        guard isSpread || time >= RingNode.farewellTime else { return }
        host.note(.info("has left the ring"))
        end(code: 0)
    }

    // MARK: Stopping

    /// Its record says that it leaves until it is started again.
    func stopLeaving() {
        exitCode = RingNode.cannotLeave
        beginStopping()
    }

    private func beginStopping() {
        host.note(.info("stops; its data stays in \(settings.place)"))
        phase = .stopping
        departure = DepartureWatch(now: now)
        replicator.onStopping()
        continueStopping()
    }

    /// What goes on is waited for: a slot that is handed over is closed for milliseconds, one that is left behind until the
    /// others have taken it over.
    private func continueStopping() {
        guard let departure else { return end(code: exitCode) }
        // Alone there is nobody to take over.
        let left = replicator.slotsLed
        guard left > 0, !linkedNodes.isEmpty else { return end(code: exitCode) }
        self.departure?.note(left, now: now)
        let patience = replicator.isGivingAway ? RingNode.handOverPatience : RingNode.stopPatience
        let isStuck = self.departure?.rests(for: patience, now: now) == true
        guard !isStuck, now.since(departure.begunAt) < RingNode.stopTimeMax else { return end(code: exitCode) }
        if !replicator.isGivingAway { replicator.giveLeadsAway() }
    }

    // MARK: The end

    /// Nothing is acknowledged any more and nothing else is worth doing.
    func end(failing reason: String) {
        host.note(.error(reason))
        end(code: 1)
    }

    func end(code: Int32) {
        guard phase != .over else { return }
        phase = .over
        exitCode = code
        replicator.reportHandOvers(quietFor: .zero)
        replicator.endTurnEarly()
        host.nodeEnded(code: code)
    }
}
