import TorcBase
import TorcModel
import TorcReplication
import TorcRequests
import TorcWire

/// Which requests wait for the keys that transactions hold.
extension Admission {
    /// A brief span waits for no reservation that is older than this.
    private static let briefPatience: Duration = .milliseconds(200)

    /// Whether the request has to wait. If it need not, the younger reservations in its way have been ended.
    /// - Parameters:
    ///   - awaited: what an earlier run of its procedure has found locked.
    ///   - since: when it began to wait.
    func blocks(_ request: ForwardedRequest, awaited: Claim?, since: Instant, _ replica: Replica) -> Bool {
        if case .crossSlot(.bundle(let step)) = request.operation { return blocks(step, awaited: awaited, replica) }
        if case .crossSlot(let step) = request.operation { return blocks(step, in: request.slot, replica) }
        guard lockTable.mayBlock(request.slot, replica), !has(.servePastKeyLocks),
            let claim = awaited ?? keyLocks.claim(of: request, replica)
        else { return false }
        return !keyLocks.endAll(keyLocks.holders(against: claim, replica), if: { $0.since > since }, replica)
    }

    /// Sorts the steps that ask for locks among themselves. In the order of arrival a younger transaction would get a lock only to lose it.
    static func puttingOlderTransactionsFirst(_ held: [HeldRequest]) -> [HeldRequest] {
        let steps: [(index: Int, owner: TransactionID)] = held.indices.compactMap { index in
            if case .crossSlot(.bundle(.run(let part, _))) = held[index].request.operation { return (index, part.owner) }
            return held[index].request.operation.fetch.map { (index, $0.owner) }
        }
        var sorted: [HeldRequest] = held
        for (place, step) in zip(steps, steps.sorted { $0.owner < $1.owner }) { sorted[place.index] = held[step.index] }
        return sorted
    }

    private func blocks(_ step: CrossSlotStep, in slot: Slot, _ replica: Replica) -> Bool {
        guard case .fetch(let fetch) = step else { return false }
        // The requests that have waited for a lock get it first.
        if fetch.ticket == nil,
            slotLocks.isAnyFreed || lockDrain.isUnderWay(in: replica) || keyLocks.yieldsToClaim(fetch.owner, in: slot)
                || keyLocks.yieldsToSpan(fetch.owner, replica)
        {
            return true
        }
        // A transaction that has lost its reservation is told so at once.
        guard fetch.span != nil || lockTable.mayBlock(slot, replica),
            fetch.ticket.map({ reservations.reservation($0, in: slot) != nil }) ?? true
        else { return false }
        let holders: [Reservation] = keyLocks.holders(against: fetch, in: slot, replica)
        if fetch.span != nil, fetch.isBrief, holders.contains(where: { now.since($0.since) > Self.briefPatience }) {
            return false
        }
        return !keyLocks.endAll(holders, if: { fetch.owner < $0.owner }, replica)
    }

    /// A part shows its keys only by running. One that is being prepared waits only for the end of the turn, or for a cut.
    private func blocks(_ step: BundleStep, awaited: Claim?, _ replica: Replica) -> Bool {
        switch step {
        case .run(let part, let isShared):
            !isShared && clearance.isStuck(replica) || blocksRun(of: part, awaited: awaited, replica)
        case .read(let part): blocksRun(of: part, awaited: awaited, replica)
        case .prepare(let part, let participants, let cut):
            part.needsRun && (slotLocks.isAnyFreed || runState.isTurnLong())
                || participants.count > 1 && backupCuts.holdsBack(cut: cut, replica)
        case .validate, .release, .commit, .abort, .forget, .inquire: false
        }
    }

    /// A resent part must not wait for the keys that its first copy has taken.
    private func blocksRun(of part: BundleStep.Part, awaited: Claim?, _ replica: Replica) -> Bool {
        slotLocks.isAnyFreed || runState.isTurnLong() || lockDrain.isUnderWay(in: replica)
            || keyLocks.yieldsToSpan(part.owner, replica)
            || awaited.map {
                !keyLocks.isHeld($0, by: part.owner, replica) && !keyLocks.wound(holdersOf: $0, for: part.owner, replica)
            } == true
    }
}
