import TorcBase
import TorcModel
import TorcWire

/// Reads: at the primary after a majority has confirmed it, at `one` wherever there is a complete copy.
extension Replicator {
    /// What a read comes to where nobody has to be asked and nothing to be waited for: at `one` where the copy here is
    /// complete, else where this node decides alone for the slot and has committed all that it has of it.
    /// - Returns: nil: it is to be sent to the primary.
    func readAtOnce(_ key: [UInt8], in slot: Slot, _ consistency: Consistency) -> Outcome? {
        mayReadAtOnce(slot, consistency) ? attempt { readEntry(key, in: slot) } : nil
    }

    @inline(__always)
    func mayReadAtOnce(_ slot: Slot, _ consistency: Consistency) -> Bool {
        isSole(slot) || needsNobody(slot, consistency)
    }

    private func needsNobody(_ slot: Slot, _ consistency: Consistency) -> Bool {
        let replica = replica(slot)
        return failure == nil && (consistency == .one ? mayShow(replica) : replica.isTrusted && decidesAlone(replica))
    }

    func decidesAlone(_ replica: Replica) -> Bool {
        guard replica.memberCount == 1, let leadership = replica.leadership, case .open = leadership.phase else { return false }
        return leadership.held.isEmpty && !replica.isSealed && !replica.isDisputed
            && replica.log.commit == replica.log.position && !isLocked(replica)
    }

    func read(_ request: ForwardedRequest, of replica: Replica) -> Outcome {
        if case .procedure(let procedure) = request.operation { return read(procedure, of: replica) }
        if case .relocation(let step) = request.operation { return read(step, of: replica) }
        // A validation whose copy had to be repaired meanwhile.
        if case .crossSlot = request.operation { return .refused(.interrupted) }
        guard case .query(let query) = request.operation else { return readEntry(request.key, in: replica.slot) }
        if case .holders(let version) = query, isUndone(version, in: replica) { return .notFound }
        let answer = answer(to: query, of: replica)
        guard failure == nil else { return .unavailable(failureReason) }
        return answer.map { .answer($0) } ?? .refused(.batchTooLarge)
    }

    func readEntry(_ key: [UInt8], in slot: Slot) -> Outcome {
        let entry = noteRead(key, in: slot, found: visibleEntry(key, in: slot))
        guard failure == nil else { return .unavailable(failureReason) }
        return entry.map { .found($0) } ?? .notFound
    }

    /// What the keys of a read hold after all writes in the log, committed or not; nil: of a question that is answered
    /// from the table.
    private func snapshot(for request: ForwardedRequest, of replica: Replica) -> Outcome? {
        guard !has(.readWhenConfirmed) else { return nil }
        guard integrity.verifyRecord(request.key, in: replica.slot) else { return integrity.corruption(in: replica) }
        let outcome: Outcome
        switch request.operation {
        case .get:
            outcome =
                noteRead(request.key, in: replica.slot, found: latestEntry(request.key, of: replica)).map { .found($0) }
                ?? .notFound
        case .query(.entries(let keys)):
            let found: [Entry?]? = entries(of: keys) {
                has(.readKeysApart) && $0 == keys.first ? visibleEntry($0, in: replica.slot) : latestEntry($0, of: replica)
            }
            for (key, entry) in zip(keys, found ?? []) { _ = noteRead(key, in: replica.slot, found: entry) }
            outcome = found.map { .answer(.entries($0)) } ?? .refused(.batchTooLarge)
        case .query(.entriesSince(let keys, _)):
            outcome =
                entries(of: keys) { latestEntry($0, of: replica) }.map { .answer(.entriesAt($0, replica.log.position)) }
                ?? .refused(.batchTooLarge)
        case .procedure(let procedure): return read(procedure, of: replica)
        default: return nil
        }
        return failure == nil ? outcome : .unavailable(failureReason)
    }

    /// - Returns: nil: it would be too large for a frame.
    private func entries(of keys: [[UInt8]], _ entry: (_ key: [UInt8]) -> Entry?) -> [Entry?]? {
        var entries: [Entry?] = []
        var bytes = 0
        for key in keys {
            let entry = entry(key)
            bytes += 64 + (entry?.value.count ?? 0)
            guard bytes <= Limits.replyBytesMax else { return nil }
            entries.append(entry)
        }
        return entries
    }

    func visibleEntry(_ key: [UInt8], in slot: Slot) -> Entry? { visibleEntry(key, in: slot, at: wallTime) }

    func visibleEntry(_ key: [UInt8], in slot: Slot, at time: Timestamp) -> Entry? {
        guard let entry = tableEntry(key, in: slot), !entry.isExpired(at: time) else { return nil }
        return committedFlush(in: slot)?.hides(key, entry, in: slot) == true ? nil : entry
    }

    /// - Returns: nil: it would be too large for a frame.
    private func answer(to query: SlotQuery, of replica: Replica) -> SlotAnswer? {
        switch query {
        case .entries(let keys):
            return entries(of: keys) { visibleEntry($0, in: replica.slot) }.map { .entries($0) }
        case .entriesSince(let keys, _):
            // A table that is being mended or has just been copied may be ahead of the log.
            return entries(of: keys) { visibleEntry($0, in: replica.slot) }.map { entries in
                .entriesAt(entries, entries.reduce(replica.log.commit) { max($0, $1?.version ?? .zero) })
            }
        case .keys(let after, let countMax, let withExpired):
            return keys(after: after, countMax: Int(countMax), withExpired: withExpired, of: replica)
        case .names(let space, let after, let countMax, let withExpired):
            return keys(in: space, after: after, countMax: Int(countMax), withExpired: withExpired, of: replica)
        case .holders(let version): return .count(UInt64(holders(of: version, in: replica)))
        case .place(let mark, let after): return place(of: mark, after: after, in: replica)
        case .randomKey: return randomKey()
        // Without confirmations no slot is known to be empty.
        case .emptySlots: return .slots(SlotSet().words)
        case .page(let after, let known, let takesLarge, let cut):
            guard let state = state(of: replica, at: cut) else { return .piece(nil) }
            return page(after: after, known: known, takesLarge: takesLarge, of: replica, state)
        case .changes(let version, let cut):
            guard let state = state(of: replica, at: cut) else { return .piece(nil) }
            return changes(since: version, of: replica, state)
        case .openCut: return .count(openCut())
        case .closeCut(let number): return .count(number)
        }
    }

    /// Members beside this one, the primary, that have `version` durably; none where it has not.
    private func holders(of version: Version, in replica: Replica) -> Int {
        guard let leadership = replica.leadership, let configuration = replica.configuration else { return 0 }
        // In an async database a member may have it first, and that one copy is no majority.
        guard version <= max(replica.log.durable, replica.log.commit) else { return 0 }
        return leadership.flows.count {
            configuration.members.contains($0.member) && $0.isDeclared && $0.acknowledged >= version
        }
    }

    /// The last pending write that the answer may depend on.
    private func pendingWrite(beneath request: ForwardedRequest, of replica: Replica) -> Version {
        switch request.operation {
        case .query(.entries(let keys)):
            keys.reduce(pendingFlush(of: replica)) { max($0, replica.log.lastPending(of: $1)?.version ?? .zero) }
        // Its answer names the position.
        case .query(.keys), .query(.entriesSince), .query(.page), .query(.changes), .query(.names): replica.log.position
        // It may have read anything.
        case .procedure, .relocation, .crossSlot: replica.log.position
        case .query(.holders), .query(.place), .query(.randomKey), .query(.emptySlots), .query(.openCut), .query(.closeCut):
            .zero
        default: max(pendingFlush(of: replica), replica.log.lastPending(of: request.key)?.version ?? .zero)
        }
    }

    /// A linearizable read. It has its place in the slot's order here, behind all writes in the log, and shows what they
    /// have left, whatever is written behind it: so a client finds what it wrote before, and nothing that it wrote
    /// after. It is answered once those writes are committed, and once a majority has confirmed, since now, that no
    /// later epoch can have begun.
    func startRead(
        _ request: ForwardedRequest, from origin: Origin, _ replica: Replica, _ leadership: Leadership, isAttempt: Bool = false
    ) {
        if case .crossSlot(let step) = request.operation {
            return serve(step, request, from: origin, replica, leadership, isAttempt: isAttempt)
        }
        // Not only when it is answered: a transaction may reserve the slot before then.
        if case .query(let query) = request.operation, let cut = query.cut { note(cut) }
        let isEarly: Bool = mayAnswerEarly(request, in: replica)
        guard reads.single.bytes < Limits.heldReadBytesMax else {
            return respond(.outcome(.busy("too many large reads are under way")), to: request.number, at: origin)
        }
        guard let outcome = attempt(if: isAttempt, { snapshot(for: request, of: replica) }) else { return }
        if case .refused = outcome, hasOverrun(request) { return beginLongCommand(request, from: origin, leadership) }
        if isEarly, let outcome { return respond(.outcome(outcome), to: request.number, at: origin) }
        awaitConfirmation(of: request, from: origin, replica, leadership, outcome: outcome)
    }

    /// - Parameter outcome: nil if it is to be read from the table once it is confirmed.
    func awaitConfirmation(
        of request: ForwardedRequest, from origin: Origin, _ replica: Replica, _ leadership: Leadership, outcome: Outcome?
    ) {
        unsent.hurry(replica.slot, now: now)
        let after = has(.readUncommitted) ? .zero : pendingWrite(beneath: request, of: replica)
        reads.single.append(
            WaitingRead(
                request, from: origin, of: replica, after: after, round: readRounds.next, since: now,
                snapshot: outcome))
        wantConfirmations(of: leadership)
        if case .query(.emptySlots) = request.operation { wantConfirmationsOfAllPeers() }
    }

    /// The slot's members are asked at the end of the turn whether this node still leads.
    func wantConfirmations(of leadership: Leadership) {
        guard readRounds.begin(of: peers.confirmingCount) else { return }
        for flow in leadership.flows where flow.isDeclared && !flow.isReader { readRounds.want(flow.peer) }
    }

    /// One question to each peer, for all reads of the turn and for all slots that are about to lose a member.
    func askForConfirmations() {
        guard readRounds.isDue else { return }
        let unheard: [NodeID] = readRounds.takeUnheard()
        for node in unheard { readRounds.want(knownPeer(node)) }
        readRounds.ask()
        // A lease is no sign of life.
        if leases.isOn, unheard.isEmpty {
            confirmByLeases()
        } else {
            for peer in readRounds.addressees {
                if let node = peer.member?.node { send(.confirmRequest(round: readRounds.asked), to: node) }
            }
        }
        answerReads()
    }

    func onConfirmation(_ round: UInt64, from node: NodeID) {
        if leases.isOn { peers[node]?.lease.onConfirmation(round, usableFor: usableLeaseTime) }
        if let peer = peers[node] {
            peer.contact.onConfirmation(round, usableFor: settings.asyncLagMax)
            if readRounds.hear(round, from: peer) { reads.hurry() }
        }
        // A lease may have confirmed a later round already, but only an answer shows that the member is alive.
        for slot in closings.takeUnheard() { agenda.attend(slot) }
    }

    func answerReads() {
        reads.beginLook()
        settleReadGroups()
        guard !reads.single.isEmpty else { return }
        reads.single.take(through: has(.readWithoutConfirmation) ? readRounds.asked : readRounds.heard) { read in
            let replica = read.replica
            guard let leadership = replica.leadership, !leadership.isOpening, !replica.isSealed, !replica.isDisputed
            else { return false }
            guard !replica.isUnsound else {
                // Its table may have shown what was never written: once it is mended it is read again.
                read.snapshot = nil
                // A procedure would see what is pending by then.
                if case .procedure = read.request.operation {
                    respond(.again, to: read.request.number, at: read.origin)
                    return true
                }
                return false
            }
            guard read.after <= replica.log.commit, read.round <= readRounds.asked,
                isConfirmed(read.round, replica, leadership)
            else { return false }
            guard let outcome = read.snapshot ?? outcome(of: read) else { return false }
            respond(.outcome(outcome), to: read.request.number, at: read.origin)
            return true
        }
    }

    /// - Returns: nil if the read has to wait for more confirmations.
    private func outcome(of read: WaitingRead) -> Outcome? {
        if case .query(.emptySlots) = read.request.operation {
            emptySlots(for: read)
        } else {
            self.read(read.request, of: read.replica)
        }
    }

    func isConfirmed(_ round: UInt64, _ replica: Replica, _ leadership: Leadership) -> Bool {
        guard replica.isComplete else { return false }
        if has(.readWithoutConfirmation) { return true }
        var confirmed = 1
        for flow in leadership.flows where flow.isDeclared && flow.isMember && flow.peer.confirmedRound >= round {
            confirmed += 1
        }
        return confirmed > replica.memberCount / 2
    }

    /// A read whose majority never confirms is given up, as its coordinator has done; one that waits for
    /// longer than a confirmation takes is asked for again, since members come and go: any later round confirms it as
    /// well as its own.
    func expireReads() {
        expireReadGroups()
        guard !reads.single.isEmpty else { return }
        if reads.single.hasOthers { reads.hurry() }
        reads.single.removeAll { timeoutClock.since($0.since) >= settings.requestTimeout }
        for read in reads.single.filter({ now.since($0.since) > .milliseconds(100) }) {
            if let leadership = read.replica.leadership { wantConfirmations(of: leadership) }
        }
    }
}
