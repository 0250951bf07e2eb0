import TorcAdmin
import TorcMembership
import TorcModel
import TorcStore
import TorcWire

/// How a node comes to be of a ring: it founds one, its data folder names one, or one takes it in.
extension RingNode {
    /// Makes this the first node of the new ring `ring`. It counts for others once the store has made that
    /// durable.
    /// - Parameter slots: fewer than all only where a test wants a small ring.
    package func found(ring: RingID, slots: some Sequence<Slot> = Slot.all) {
        foundSlots(slots)
        begin(ring)
    }

    /// The first half of `found`: the slots, and the records of the other founding nodes. They must be durable before the data
    /// folder names the ring.
    package func foundSlots(_ slots: some Sequence<Slot> = Slot.all) {
        chooseFirstSettings()
        let epoch: FirstEpoch? = planFirstEpoch()
        foundingPlan = epoch?.plan
        if let epoch {
            replicator.bootstrap.found(slots, members: epoch.members(of:))
        } else {
            replicator.bootstrap.found(slots)
        }
        store.setMeta(.ring, to: RingMemory(replicas: replicas, records: foundingPlan?.records ?? [], history: nil).bytes)
        service.endTurn()
    }

    /// The second half of `found`.
    package func begin(_ ring: RingID) {
        enter(ring, records: foundingPlan?.records ?? [])
        hasExchanged = isAlone
    }

    /// Takes up what data folder and store remember of the ring that the folder names, and asks the others whether that is all
    /// (`DiskGuard`).
    /// - Parameter hasSeeds: whether an operator has said where others are.
    /// - Throws: where the store cannot be read, or the node may not go on in this ring as it is.
    package func resume(hasSeeds: Bool = false) throws(StoreError) {
        guard ringID != nil else { return }
        let memory = try RingMemory.load(from: store)
        if let memory { try checkMayResume(memory) }
        try restoreSettings(from: memory)
        replicatedUsers.reset(to: memory?.users)
        onUsers(true)
        if replicas != settings.replicas {
            host.note(.info("each key is to have \(replicas) copies in this ring, not \(settings.replicas)"))
        }
        // No start was ever made on this disk: the data is another one's.
        if incarnation == 0 { return try joinWithLeftovers(memory?.records ?? []) }
        guard memory?.history.map({ ownDisk.takeUp($0, endedAt: store.position) }) != false else {
            return try comeBackFromMixedFiles(memory)
        }
        try replicator.bootstrap.restore()
        service.feed.resume()
        if !replicator.has(.forgetLeases) { replicator.confirmations.noteRestart(at: now) }
        beginTrial(memory?.records ?? [], hasSeeds: hasSeeds)
    }

    private func beginTrial(_ records: [RingRecord], hasSeeds: Bool) {
        phase = .returning
        diskGuard.beginTrial(records, hasSeeds: hasSeeds)
        replicator.isOnTrial = true
        for record in records where record.node != me && record.status != .gone {
            host.keepLink(to: record.node, at: record.address)
        }
        diskGuard.advanceTrial()
    }

    func onTrialPassed(_ trial: Trial) {
        guard let ringID else { return }
        replicator.isOnTrial = false
        ownDisk.beginLife()
        enter(ringID, records: trial.records)
        guard phase != .over else { return }
        hasExchanged = isAlone(among: trial.records)
        for node in linkedNodes { releaseLink(to: node) }
        if trial.mustLeave { leave() }
    }

    /// Whether the store is of a ring though the folder's file names none, for it is older. The node is to come back anew then.
    package func isAstray() throws(StoreError) -> Bool {
        guard ringID == nil, let memory = try RingMemory.load(from: store), let ring = memory.history?.ring else { return false }
        ringID = ring
        try comeBackFromMixedFiles(memory)
        return true
    }

    /// Of a ring of one this is all that there is: nothing is given up there.
    private func comeBackFromMixedFiles(_ memory: RingMemory?) throws(StoreError) {
        guard memory?.records.contains(where: { $0.node != me && $0.status != .gone }) == true else {
            throw StoreError(
                "the files of data folder \(settings.place) are not all of one time, and no other node has copies: "
                    + "put a folder back whose files are all of one moment")
        }
        comeBackAnew(because: "its files are not all of one time")
    }

    /// Joins the ring again as a node that lost its disk.
    private func joinWithLeftovers(_ records: [RingRecord]) throws(StoreError) {
        host.note(.info("node \(me) joins its ring again, as one that lost its disk"))
        try replicator.bootstrap.restoreLeftovers()
        _ = ownDisk.mustTakeUpLeftovers()
        for record in records where record.node != me && record.status != .gone {
            host.keepLink(to: record.node, at: record.address)
        }
    }

    /// Slots of a ring that this node was about to make when it ended are nobody's in the one that it joins.
    /// - Returns: false where the store cannot be read; the node is over then.
    private func takeUpLeftovers() -> Bool {
        guard ownDisk.mustTakeUpLeftovers() else { return true }
        do throws(StoreError) {
            try replicator.bootstrap.restoreLeftovers()
            return true
        } catch {
            end(failing: error.message)
            return false
        }
    }

    private func checkMayResume(_ memory: RingMemory) throws(StoreError) {
        guard let own = memory.records.first(where: { $0.member == settings.member }) else { return }
        guard own.status != .gone else {
            throw StoreError(
                "this node left the ring; start with an empty -data folder to join anew "
                    + "(data folder \(settings.place))")
        }
        // Others count on it that a reader is no member of any slot, and the other way round.
        guard own.isReader == settings.isReader else {
            throw StoreError(
                own.isReader
                    ? "data folder \(settings.place) is that of a reader: start it with -role reader, or with an empty -data folder"
                    : "data folder \(settings.place) is that of a member of the ring: have it leave first (torc LEAVE \(me)), "
                        + "then start the reader with an empty -data folder")
        }
    }

    /// The first word of the ring to a node that joins it: all that it knows.
    func join(by exchange: RecordExchange, from node: NodeID) {
        guard phase == .joining, let joiningRing, !exchange.rumors.isEmpty, takeUpLeftovers() else { return }
        if exchange.rumors.contains(where: { $0.record.member == settings.member && $0.record.incarnation > incarnation }) {
            return comeBackAnew(because: "it is from before \(me) joined the ring")
        }
        enter(joiningRing, records: exchange.rumors.map(\.record))
        guard let membership else { return }
        adoptFoundingPlan()
        membership.merge(exchange.rumors.filter { $0.node != me }, from: node, now: now)
        carryOutEffects()
        hasExchanged = true
        announceOwnRecord()
    }

    /// From now on this node is of `ringID`, whose `records` it has heard.
    func enter(_ ringID: RingID, records: [RingRecord]) {
        let known = records.first { $0.node == me }
        guard raiseIncarnation(above: known?.incarnation ?? 0, in: ringID) else { return }
        let own = record(status: .active)
        let membership = Membership(
            record: own, ring: ringID, settings: settings.membership, seed: membershipSeed, now: now)
        (self.membership, isInRing) = (membership, true)
        ring.merge(own)
        membership.merge(records.filter { $0.node != me }, now: now)
        isRingDirty = true
        founding = nil
        phase = .catchingUp
        carryOutEffects()
        beginClock()
        hub.expectGateways(in: channels)
        noteIgnoredLayoutFlag()
        onUsers(true)
        host.note(.info("node \(me) is in ring \(ringID) with \(ring.nodeCount - 1) other nodes"))
    }

    /// Counts one more start or refutation of this node, durably.
    /// - Returns: false where that was not possible; the node is over then.
    func raiseIncarnation(above known: UInt64, in ringID: RingID) -> Bool {
        guard let next = ownDisk.nextIncarnation(above: known) else {
            end(failing: "incarnations of \(me) are used up; start with an empty -data folder")
            return false
        }
        do throws(StoreError) {
            try host.remember(ring: ringID, incarnation: next)
        } catch {
            end(failing: error.message)
            return false
        }
        self.ringID = ringID
        ownDisk.use(next, in: ringID)
        isRingDirty = true
        return true
    }

    func record(status: RingRecord.Status) -> RingRecord {
        RingRecord(
            member: settings.member, address: settings.address, zone: settings.zone, weight: settings.weight,
            incarnation: incarnation, status: status)
    }

    // MARK: Settings

    /// Called by the founder, before the data folder names the ring.
    private func chooseFirstSettings() {
        let layout: DatabaseLayout = (founding?.cofounders(now: now) ?? []).reduce(settings.layout) {
            $0.joined(with: $1.layout) ?? $0
        }
        replicatedSettings.reset(to: .founding(replicas: settings.replicas, layout, settings.clusterCommands))
    }

    /// Called on a restart. A crash may have come after the data folder named the ring and before the store had its settings. The
    /// founding ones stand in until a peer sends later ones.
    private func restoreSettings(from memory: RingMemory?) throws(StoreError) {
        let founding: RingSettings? = .founding(replicas: memory?.replicas ?? settings.replicas, settings.storedLayout, .auto)
        replicatedSettings.reset(
            to: memory?.settings ?? founding, replicas: memory?.replicas)
        if let obstacle = replicatedSettings.obstacle(to: layout) { throw StoreError(obstacle) }
    }

    private func noteIgnoredLayoutFlag() {
        // `ShardingMigration` has yet to apply the flags to a ring that had a shard for each slot.
        guard layout != settings.layout, layout != .sharded || ![.auto, .always].contains(settings.layout) else { return }
        let (own, ring): (String, String) = (settings.layout.flag(against: layout), layout.flag(against: settings.layout))
        host.note(.info("this ring \(layout == .auto ? "has" : "was founded with") \(ring), so \(own) does not apply"))
    }
}
