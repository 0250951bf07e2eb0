import TorcStore
import TorcBase
import TorcModel
import TorcWire

/// Becoming ready, leaving and stopping.
extension RingNode {
    /// The exit code for the host alone: the process is to go on with a new `RingNode` on the same folder.
    package static let startsAnew: Int32 = -1
    private static let readinessInterval = Duration.milliseconds(100)

    /// Hands all slots to other nodes, leaves the ring for good, and exits (`Departure`).
    package func leave() {
        guard !settings.isGateway else { return stopGateway() }
        switch phase {
        case .joining: endBeforeItBegan()
        case .returning: diskGuard.leaveAfterTrial()
        case .catchingUp, .ready: departure.beginLeaving()
        case .leaving, .left, .stopping, .over: break
        }
    }

    /// Gives the lead of its slots away and ends; its data stays, to be back soon.
    package func stop() {
        guard !settings.isGateway else { return stopGateway() }
        switch phase {
        case .joining, .returning: endBeforeItBegan()
        case .catchingUp, .ready: departure.beginStopping()
        case .leaving where departure.isOrdered: departure.stopInsteadOfLeaving()
        case .leaving, .left, .stopping, .over: break
        }
    }

    func onStaying() { host.nodeStays() }

    private func endBeforeItBegan() {
        host.note(.info("stops before it was in a ring"))
        end(code: 0)
    }

    /// Every tick.
    func advanceLifecycle() {
        switch phase {
        case .ready, .over: break
        case .joining: watchFounding()
        case .returning: diskGuard.advanceTrial()
        case .catchingUp: checkReadiness()
        case .leaving: departure.continueLeaving()
        case .left: departure.continueFarewell()
        case .stopping: departure.continueStopping()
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
        if replicator.reporter.isOpening { return "the slots that it leads to open" }
        if replicator.isMigrating { return "the shards of an earlier release to merge" }
        return holdsItsTargets ? nil : "the data of the slots that it should hold"
    }

    private var holdsItsTargets: Bool {
        if let slots = settings.slots { return replicator.reporter.holdsItsTargets(of: slots) }
        return replicator.reporter.holdsItsTargets(of: Slot.all)
    }

    /// Nodes that take part, this one included.
    package var activeCount: Int { ring.records.count { $0.status == .active } }

    // MARK: The end

    /// Nothing is acknowledged any more and nothing else is worth doing.
    package func end(failing reason: String) {
        host.note(.error(reason))
        end(code: 1)
    }

    func end(code: Int32) {
        guard phase != .over else { return }
        phase = .over
        exitCode = code
        replicator.epochs.reportReconfigurations(quietFor: .zero)
        if code == 0, coordinator.isIdle { channels.publishesAfterCommits = false }
        replicator.endTurnEarly()
        host.nodeEnded(code: code)
    }

    /// The disk is not all that this node has said: from now on it is another one.
    func comeBackAnew(because reason: String) {
        guard phase != .over, phase != .stopping, phase != .left, let ringID = ringID ?? joiningRing else { return }
        do throws(StoreError) {
            try host.replaceDisk(of: ringID)
        } catch {
            return end(failing: error.message)
        }
        host.note(
            .warning(
                "data folder \(settings.place) is an older copy of the one that the ring knows of \(me): \(reason). "
                    + "So \(me) comes back as a node that lost its disk: it gets its copies from the others, and reuses what is "
                    + "equal here. Nothing need be done"))
        end(code: RingNode.startsAnew)
    }
}
