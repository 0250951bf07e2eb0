import TorcModel
import TorcWire

/// Connections to other nodes, from the handshake on. Of each pair of nodes at most one is open at a time;
/// which of two that cross is kept is for the host to say. The host's inputs are about direct links: a relayed link
/// (`RingNode+Relays`) may be the open one instead.
extension RingNode {
    /// How this node introduces itself where it dials.
    /// - Parameter node: who is expected there; nil: whoever answers.
    package func hello(to node: NodeID?) -> Hello {
        Hello(
            features: settings.isGateway ? .ofGateway : .own, ring: ringID, replicas: UInt8(clamping: replicas),
            record: presentRecord, dialled: node,
            start: NodeStart(life: ownDisk.life, takesPart: membership != nil), settings: sharedSettings?.number ?? 0,
            purpose: node == nil ? purposeOfDialling() : .link, layout: ringID == nil ? settings.layout : .sharded)
    }

    /// What this node answers to an introduction.
    package func judge(_ hello: Hello) -> Welcome {
        guard !settings.isGateway else { return refuseAsGateway(hello) }
        guard !hello.isGateway else { return judge(gateway: hello) }
        let welcome = decide(on: hello)
        guard case .refused(let reason, let isFinal, _) = welcome, hello.features.contains(.respondents) else { return welcome }
        return .refused(reason: reason, isFinal: isFinal, respondent: respondent(to: hello))
    }

    private func decide(on hello: Hello) -> Welcome {
        guard hello.purpose != .look else { return .refused(reason: "it is here", isFinal: false) }
        if let answer = answerToRival(hello) { return answer }
        let welcome = judgeOnly(hello)
        if case .accepted = welcome { disks.introduce(hello.record.node, life: hello.start?.life) }
        return welcome
    }

    private func judgeOnly(_ hello: Hello) -> Welcome {
        guard hello.record.member != settings.member else {
            return .refused(reason: KnownRefusal.itself.rawValue, isFinal: false)
        }
        // One that comes back itself does not take in new ones, but those that come back with it find each other.
        guard let ringID, phase != .left, membership != nil || trial != nil && hello.ring == ringID else {
            return .refused(reason: "it is in no ring yet", isFinal: false)
        }
        var rules = HandshakeRules(own: presentRecord, ring: ringID, replicas: replicas, settings: sharedSettings?.number ?? 0)
        rules.hasReaders = ring.records.contains(where: \.isReader)
        rules.hasUsers = users != nil
        rules.level = sharedSettings?.level ?? .one
        rules.olderNode = nodes(below: .two).first { $0 != hello.record.node }
        let node = hello.record.node
        let known = (membership?.record(of: node) ?? trial?.record(of: node)).map { record in
            HandshakeRules.Acquaintance(
                record: record, liveness: membership?.liveness(of: node) ?? .dead, isConnected: isHeard(node),
                linkedDisk: disks[node]?.member.disk)
        }
        if let objection = rules.objection(to: hello, known: known) {
            return .refused(reason: objection.reason, isFinal: objection.isFinal)
        }
        return .accepted(
            ring: ringID, replicas: UInt8(clamping: replicas), record: presentRecord)
    }

    /// Why this node does not want a connection that the other side has accepted; nil: it does.
    package func objection(to ring: RingID, of record: RingRecord, _ features: PeerFeatures) -> String? {
        if let own = ringID ?? (linkedNodes.isEmpty ? nil : joiningRing), own != ring {
            return "\(record.node) is of ring \(ring), this node of ring \(own)"
        }
        if sharedSettings != nil, !features.contains(.settings) {
            return "\(record.node) is of an earlier release, which does not know this ring's settings"
        }
        if let level = sharedSettings?.level, level > .two, FeatureLevel(of: features) < level {
            return "\(record.node) is of an earlier release, which is below this ring's feature level \(level.rawValue)"
        }
        if self.ring.records.contains(where: \.isReader), !features.contains(.readers) {
            return "\(record.node) is of an earlier release, which does not know this ring's readers"
        }
        if isDiscardingFounding { return "this node is still discarding a ring that it had begun to found" }
        if ringID == nil, joiningRing != ring {
            foundingPlan = nil
            // They were those of a ring that did not take this node in after all.
            knownUsers = KnownUsers()
            sharedSettings = nil
        }
        if users != nil, !features.contains(.users) {
            return "\(record.node) is of an earlier release, which does not know this ring's users"
        }
        if membership == nil { joiningRing = ring }
        return nil
    }

    private var presentRecord: RingRecord {
        membership?.ownRecord ?? record(status: phase == .returning ? .active : .joining)
    }

    // MARK: Open links

    /// A handshake succeeded: the link to the node of `record` carries messages from now on.
    /// - Parameter features: what it says that it understands.
    package func onLinkOpened(with record: RingRecord, features: PeerFeatures) {
        guard let relayed = router.relayed[record.node] else { return openLink(with: record, features: features) }
        relayed.standby = (record, features)
    }

    func openLink(with record: RingRecord, features: PeerFeatures) {
        offers.cancel(with: record.node)
        guard !settings.isGateway else { return openLinkAsGateway(to: record, features) }
        guard !features.contains(.isGateway) else { return openLink(toGateway: record, features) }
        links.open(to: record.node, features)
        introduceUsers(to: record.node)
        introduceGateways(to: record.node)
        introduceLayout(to: record.node)
        introduceClock(to: record.node)
        askAboutDisk(record, features)
        // Nobody has ever heard of a disk that came to the ring with this start.
        if trial == nil, !ownDisk.hasEarlierLives { disks[record.node]?.hasConfirmed = true }
        heldLinks.hold(record)
        if disks[record.node]?.hasConfirmed == true { trial?.heard(record.node) }
        releaseLink(to: record.node)
        trial?.asksSeeds = false
        advanceTrial()
        reviewIsolation()
    }

    func takeUpLink(with record: RingRecord) {
        // Before the records: by both together a node that joins knows what it is to hold.
        tellSettings(to: record.node)
        if let membership {
            membership.merge([record], now: now)
            membership.onContact(record.node, now: now)
            carryOutEffects()
            // A node that joins knows nothing to compare.
            let isJoining = record.status == .joining
            if isJoining { sendFoundingPlan(to: record.node) }
            let word = isJoining ? membership.exchangeOfAll() : membership.exchangeOpening()
            send(.records(word), to: record.node)
        }
        replicator.onSessionOpened(with: record.member, now: now)
        coordinator.onSessionOpened(with: record.node)
        if features(of: record.node).contains(.channels) {
            channels.onLinkOpened(with: record.node, features: features(of: record.node))
        }
    }

    /// Whether there is an open link to `node` on which nothing that counts is said or taken yet.
    package func isHeld(_ node: NodeID) -> Bool { heldLinks.holds(node) }

    /// What `node` understands beyond the words that all know; nothing where there is no link to it.
    package func features(of node: NodeID) -> PeerFeatures { links.features(of: node) }

    /// The open link to `node` ended.
    package func onLinkClosed(with node: NodeID) {
        guard let relayed = router.relayed[node] else { return closeLink(with: node) }
        relayed.standby = nil
    }

    func closeLink(with node: NodeID) {
        guard !links.isGateway(node) else { return closeLink(toGateway: node) }
        links.close(to: node)
        disks[node]?.life = nil
        _ = heldLinks.release(node)
        addressProblems[node] = nil
        surveys.forget(node)
        replicator.onSessionClosed(with: node, now: now)
        coordinator.onSessionClosed(with: node)
        channels.onLinkClosed(with: node)
        membership?.onDisconnect(node, now: now)
        endRelayedLinks(through: node)
        removeRoutes(through: node)
    }

    /// Nobody accepts connections where `node` should be.
    package func onLinkRefused(by node: NodeID) {
        trial?.heard(node)
        advanceTrial()
        replicator.onRefused(node, now: now)
        channels.stopExpecting(node)
    }

    /// The other side will not have this node.
    /// - Parameters:
    ///   - whom: its id or address, for the operator.
    ///   - reason: its words.
    ///   - isFinal: trying again will not help.
    ///   - incarnation: with which this node introduced itself.
    package func onRefusal(
        by whom: String, because reason: String, isFinal: Bool, introducedAs incarnation: UInt64
    ) {
        // It may have joined, or refuted its death, since it introduced itself, and the other side have heard of
        // that first: then it was taken for an older copy of itself, and is judged anew when it dials again.
        guard incarnation == presentRecord.incarnation else { return }
        // Who dials itself has a seed too many, and nothing else.
        guard KnownRefusal(reason) != .itself else {
            trial?.asksSeeds = false
            return advanceTrial()
        }
        if takeForTrial(reason, isFinal: isFinal, of: whom) { return }
        let words: String =
            KnownRefusal(reason) == .knowsNoGateways
            ? "\(whom) is of an earlier release, which takes no gateways: upgrade it" : "\(whom) refused this node: \(reason)"
        if isFinal, phase == .joining || phase == .returning || phase == .catchingUp {
            end(failing: words)
        } else if words != lastRefusal {
            lastRefusal = words
            host.note(.warning(words))
        }
    }

    /// A message on the direct link to `node`.
    package func onMessage(_ message: PeerMessage, from node: NodeID) {
        if !router.relayed.isEmpty, let relayed = router.relayed[node] { end(relayed) }
        guard case .relay(let relayed) = message else { return receive(message, from: node) }
        // A link that is busy with relayed traffic carries no keep-alives.
        noteContact(node)
        replicator.onSignOfLife(from: node, now: now)
        onRelay(relayed, from: node)
    }

    /// Part of a message has arrived from `node`.
    /// - Parameter bytes: the size of the whole, as far as it is known.
    package func onPartOfMessage(of bytes: Int, from node: NodeID) {
        if !links.isGateway(node) { noteContact(node) }
        replicator.onSignOfLife(from: node, now: now)
        replicator.onTransfer(of: bytes)
    }

    /// A message on the open link to `node`, direct or relayed.
    func receive(_ message: PeerMessage, from node: NodeID) {
        guard !knownUsers.outdated.contains(node) else { return }
        if links.isGateway(node) {
            guard message.isAllowedFromGateway || settings.isGateway else { return }
        } else {
            noteContact(node)
        }
        if case .disk(let word) = message {
            replicator.onSignOfLife(from: node, now: now)
            return onDiskMessage(word, from: node)
        }
        if heldLinks.holds(node), message.isAboutSlotsOrRing { return heldLinks.hold(message, from: node) }
        switch message {
        case .keepAlive: replicator.onSignOfLife(from: node, now: now)
        case .statusReport(let number, let status):
            replicator.onSignOfLife(from: node, now: now)
            surveys.statuses.take(status, of: node, number: number)
        case .statusRequest(let number):
            replicator.onSignOfLife(from: node, now: now)
            requestStatus { [unowned self] status in
                send(.statusReport(number: number, status.understood(by: features(of: node))), to: node)
            }
        case .question(let number, let question):
            replicator.onSignOfLife(from: node, now: now)
            answer(question) { [unowned self] in send(.answer(number: number, $0), to: node) }
        case .answer(let number, let answer):
            replicator.onSignOfLife(from: node, now: now)
            surveys.answers.take(answer, of: node, number: number)
        case .addressReport(let report):
            replicator.onSignOfLife(from: node, now: now)
            take(report, from: node)
        case .repairQuery(let number):
            replicator.onSignOfLife(from: node, now: now)
            send(.repairReport(number: number, repairReport()), to: node)
        case .repairReport(let number, let report):
            replicator.onSignOfLife(from: node, now: now)
            take(report, from: node, number: number)
        case .clockQuestion(let number):
            replicator.onSignOfLife(from: node, now: now)
            answerClockQuestion(number, of: node)
        case .clock(let word):
            replicator.onSignOfLife(from: node, now: now)
            take(word, from: node)
        case .farewell:
            replicator.onSignOfLife(from: node, now: now)
            if ring.record(of: node)?.status == .gone { send(.farewellHeard, to: node) }
        case .farewellHeard:
            replicator.onSignOfLife(from: node, now: now)
            departure?.isFarewellHeard = true
        case .settings(let heard):
            replicator.onSignOfLife(from: node, now: now)
            take(heard, from: node)
        case .users(let word):
            replicator.onSignOfLife(from: node, now: now)
            take(word, from: node)
        case .foundingPlan(let plan):
            replicator.onSignOfLife(from: node, now: now)
            onFoundingPlan(plan)
        case .records(let exchange):
            replicator.onSignOfLife(from: node, now: now)
            take(exchange, from: node)
        case .response(let response):
            replicator.onSignOfLife(from: node, now: now)
            coordinator.onResponse(response, from: node)
        case .responses(let run):
            replicator.onSignOfLife(from: node, now: now)
            coordinator.onResponses(run, from: node)
        case .gateway(let word):
            replicator.onSignOfLife(from: node, now: now)
            onGatewayMessage(word, from: node)
        case .channels(let word):
            replicator.onSignOfLife(from: node, now: now)
            channels.onMessage(word, from: node)
        default: replicator.onMessage(message, from: node, now: now)
        }
    }

    /// Once a turn says it all.
    private func noteContact(_ node: NodeID) {
        if links.speaks(node) { membership?.onContact(node, now: now) }
    }

    func send(_ message: PeerMessage, to node: NodeID) {
        if links.contains(node) { router.send(message, to: node) }
    }

    /// Everybody is to hear at once what this node has become.
    func tellAll() {
        guard let membership else { return }
        for node in linkedNodes { send(.records(membership.exchangeOfOwn()), to: node) }
    }
}

extension PeerMessage {
    /// Questions for clocks and for how a node is are answered, and users are heard of, whatever its disk is.
    fileprivate var isAboutSlotsOrRing: Bool {
        switch self {
        case .clockQuestion, .clock, .statusRequest, .statusReport, .users, .gateway: false
        default: true
        }
    }
}
