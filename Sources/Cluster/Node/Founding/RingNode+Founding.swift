import TorcBase
import TorcModel
import TorcStore
import TorcWire

/// A node that has a `-join` list and no ring yet: it joins one, or founds one together with the others on the list.
///
/// Invariant: in a ring that is founded from a list, epoch 1 of every slot already has all its members (`FirstEpoch`). The
/// founder stores the first configurations and the records of all founding nodes before its folder names the ring.
extension RingNode {
    /// Sets the nodes to join. If they have no ring either and this node is one of them, it may found the ring (`Founding`).
    /// - Throws: if the store cannot be read.
    package func join(by list: [NodeAddress]) throws(StoreError) {
        founding = Founding(settings.member, list: list, mayFound: !settings.isReader)
        try discardAbortedFounding()
    }

    /// An earlier start may have stored first configurations and crashed before it named the ring. They must be gone, durably,
    /// before the folder names another ring.
    private func discardAbortedFounding() throws(StoreError) {
        guard ownDisk.mustTakeUpLeftovers() else { return }
        try replicator.bootstrap.restoreLeftovers()
        guard replicator.replicas.contains(where: { _ in true }) else { return }
        replicator.reshaper.discardEmptyLeftovers()
        service.endTurn()
        store.setMeta(.ring, to: nil)
        discardTicket = store.commit(mustSync: true)
    }

    var isDiscardingFounding: Bool { discardTicket.map { store.durable < $0 } ?? false }

    /// An address on the list was dialled and did not let this node in.
    package func onSeedAnswer(_ respondents: [Respondent], from address: NodeAddress, askedAt: Instant) {
        founding?.onAnswer(respondents, from: address, askedAt: askedAt)
    }

    /// True if all others leave it to this node to found the ring. The host then calls `foundSlots` and `begin`.
    package var mayFound: Bool {
        phase == .joining
            && founding?.cofounders(now: now)?.allSatisfy {
                $0.replicas == replicas && $0.layout.joined(with: settings.layout) != nil
            } == true
    }

    /// Why an address on the list is dialled.
    func purposeOfDialling() -> Hello.Purpose {
        ringID == nil && founding?.onDial(now: now) == true ? .found : .link
    }

    /// This node's part in founding a ring, as the sender of `hello` is to hear it.
    func respondent(to hello: Hello) -> Respondent {
        let me = settings.member
        guard ringID == nil else { return Respondent(member: me, stand: .inRing) }
        guard hello.purpose != .look, hello.record.member != me else { return Respondent(member: me, stand: .waits) }
        // The sender has just started, or has a ring to join: do not wait for the next retry.
        if hello.ring != nil || founding?.candidates.onHello(hello, now: now) == true { host.redialSeeds() }
        guard hello.ring == nil else { return Respondent(member: me, stand: .waits) }
        return founding?.answer(to: hello.record.member, wantsPromise: hello.purpose == .found, now: now)
            ?? Respondent(member: me, stand: .waits)
    }

    /// Every tick while the node joins: logs what it waits for, if that takes a while.
    func watchFounding() {
        guard let founding else { return }
        if founding.state(now: now) != foundingWatch.state { host.redialSeeds() }
        switch foundingWatch.news(of: founding, now: now, place: settings.place, replicas: replicas, layout: settings.layout) {
        case nil: break
        case .waits(let words): host.note(.warning(words))
        case .isHopeless(let words): end(failing: words)
        }
    }

    // MARK: The first epoch

    /// Nil if this node founds the ring alone.
    func planFirstEpoch() -> FirstEpoch? {
        guard let others = founding?.cofounders(now: now), !replicator.has(.foundAlone) else { return nil }
        return FirstEpoch(
            founder: settings.member, records: [record(status: .active)] + others.map { $0.record.with(status: .active) },
            replicas: replicas)
    }

    /// Gives a joining node the plan, ahead of the ring's records. The joiner then stores all first configurations in one batch,
    /// so none is lost with the founder's disk.
    func sendFoundingPlan(to node: NodeID) {
        guard let foundingPlan, !absentFounders.isEmpty else { return }
        send(.foundingPlan(foundingPlan), to: node)
        replicator.knownPeer(node).skipsNextDigest = true
    }

    func onFoundingPlan(_ plan: FoundingPlan) {
        if phase == .joining { foundingPlan = plan }
    }

    /// Called on joining. Without a usable plan the configurations arrive from the peers, as they do in any ring.
    func adoptFoundingPlan() {
        guard let epoch = foundingPlan.flatMap(FirstEpoch.init) else { return }
        replicator.bootstrap.found(
            settings.slots ?? Array(Slot.all), members: epoch.members(of:))
    }

    /// Founding nodes that have not joined yet.
    var absentFounders: [NodeID] {
        ring.records.filter { $0.incarnation == 0 && $0.status == .active }.map(\.node)
    }
}
