import TorcModel
import TorcWire

/// Hands each message of a peer to the part that it is for.
extension RingNode {
    /// A message on the direct link to `node`.
    package func onMessage(_ message: PeerMessage, from node: NodeID) {
        if !message.isPeriodic { noteActivity() }
        if router.hasDetours { relays.onDirectMessage(from: node) }
        guard case .relay(let relayed) = message, !relayed.isOfTunnel else { return receive(message, from: node) }
        // A link that is busy with relayed traffic carries no keep-alives.
        noteContact(node)
        replicator.onSignOfLife(from: node, now: now)
        if settings.watchesReach { relays.onMessage(relayed, from: node) }
    }

    /// The same for a message that was under way much longer than is usual on that link.
    package func onLateMessage(_ message: PeerMessage, from node: NodeID) {
        lateRequests.isInputLate = !has(.runWithdrawnWrites)
        onMessage(message, from: node)
        lateRequests.isInputLate = false
    }

    /// True if the end of this turn tells a leader that all withdrawals have been sent. The driver must find abandoned requests first.
    package var owesWithdrawals: Bool { !lateRequests.askers.isEmpty }

    /// Part of a message has arrived from `node`.
    /// - Parameter bytes: the size of the whole, as far as it is known.
    package func onPartOfMessage(of bytes: Int, from node: NodeID) {
        if !links.isGateway(node) { noteContact(node) }
        replicator.onSignOfLife(from: node, now: now)
        replicator.onTransfer(of: bytes)
    }

    /// A message on the open link to `node`, direct or relayed.
    func receive(_ message: PeerMessage, from node: NodeID) {
        if links.isGateway(node) {
            guard message.isAllowedFromGateway || settings.isGateway else { return }
        } else {
            noteContact(node)
        }
        if heldLinks.holds(node), message.isAboutSlotsOrRing { return heldLinks.hold(message, from: node) }
        if lateRequests.isActive { receiveBesideLateRequests(message, from: node) } else { handle(message, from: node) }
    }

    @inline(never)
    private func receiveBesideLateRequests(_ message: PeerMessage, from node: NodeID) {
        replicator.onSignOfLife(from: node, now: now)
        switch lateRequests.onMessage(message, from: node) {
        case .handle: handle(message, from: node)
        case .wait: break
        case .askCoordinator: send(.withdrawalQuery, to: node)
        }
    }

    @inline(never)
    func releaseLateRequests() {
        for node in lateRequests.answeredNodes {
            let (messages, withdrawn): ([PeerMessage], [UInt64]) = lateRequests.release(node)
            // A coordinator that still waits for a procedure's outcome then asks for it, and learns that nothing was done.
            for number in withdrawn { send(.response(ForwardedResponse(number: number, result: .again)), to: node) }
            handle(messages, from: node)
        }
    }

    func handle(_ messages: [PeerMessage], from node: NodeID) {
        for message in messages where links.contains(node) { handle(message, from: node) }
    }

    private func handle(_ message: PeerMessage, from node: NodeID) {
        switch message {
        case .response(let response):
            replicator.onSignOfLife(from: node, now: now)
            coordinator.onResponse(response, from: node)
        case .responses(let run):
            replicator.onSignOfLife(from: node, now: now)
            coordinator.onResponses(run, from: node)
        case .provisional(let responses):
            replicator.onSignOfLife(from: node, now: now)
            coordinator.provisional.hold(responses, from: node)
        case .keepAlive, .health, .disk, .statusReport, .statusRequest, .question, .answer, .addressReport, .repairQuery,
            .repairReport,
            .clockQuestion, .clock, .farewell, .farewellHeard, .settings, .users, .foundingPlan, .records, .gateway, .relay,
            .channels, .sentAt, .withdraw, .withdrawalQuery, .withdrawalsSent:
            replicator.onSignOfLife(from: node, now: now)
            service.provisional.commitAcknowledged()
            dispatch(message, from: node)
        case .shortage:
            replicator.onMessage(message, from: node, now: now)
            health.onShortageChange()
        default: replicator.onMessage(message, from: node, now: now)
        }
    }

    private func dispatch(_ message: PeerMessage, from node: NodeID) {
        switch message {
        case .keepAlive, .sentAt, .withdraw, .withdrawalsSent: break
        case .withdrawalQuery: lateRequests.askers.append(node)
        case .health(let probe): health.onProbe(probe, from: node)
        case .disk(let message): diskGuard.onMessage(message, from: node)
        case .statusRequest(let number): requestStatus { [unowned self] in send(.statusReport(number: number, $0), to: node) }
        case .statusReport(let number, let status): surveys.onStatus(status, from: node, number: number)
        case .question(let number, let question):
            answer(question) { [unowned self] in send(.answer(number: number, $0), to: node) }
        case .answer(let number, let answer): surveys.onAnswer(answer, from: node, number: number)
        case .addressReport(let report): if let notice = addressProblems.onReport(report, from: node) { host.note(notice) }
        case .repairQuery(let number): send(.repairReport(number: number, replicator.forced.repairReport()), to: node)
        case .repairReport(let number, let report): repair.onReport(report, from: node, number: number)
        case .clockQuestion(let number): answerClockQuestion(number, of: node)
        case .clock(let word): take(word, from: node)
        case .farewell: if ring.record(of: node)?.status == .gone { send(.farewellHeard, to: node) }
        case .farewellHeard: departure.onFarewellHeard()
        case .settings(let heard): replicatedSettings.onMessage(heard, from: node)
        case .users(let message): replicatedUsers.onMessage(message, from: node)
        case .foundingPlan(let plan): onFoundingPlan(plan)
        case .records(let exchange): take(exchange, from: node)
        case .gateway(let message): onGatewayMessage(message, from: node)
        case .relay(let message): onTunnelMessage(message, from: node)
        case .channels(let message): channels.onMessage(message, from: node)
        default: assertionFailure("no part handles this message")
        }
    }

    /// Once a turn says it all.
    private func noteContact(_ node: NodeID) {
        if links.speaks(node) { membership?.onContact(node, now: now) }
    }
}

extension PeerMessage {
    /// Whether idle nodes exchange it too.
    fileprivate var isPeriodic: Bool {
        switch self {
        case .keepAlive, .health, .configurationDigest, .clockQuestion, .clock, .records: true
        default: false
        }
    }

    /// Questions for clocks and for how a node is are answered, and users are heard of, whatever its disk is.
    fileprivate var isAboutSlotsOrRing: Bool {
        switch self {
        case .clockQuestion, .clock, .statusRequest, .statusReport, .users, .gateway, .relay, .disk, .health: false
        default: true
        }
    }
}
