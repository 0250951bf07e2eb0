/// What the coordinator of a cross-slot transaction asks of a slot (docs/design/cross-slot.md).
///
/// A version is a *ticket*: it names the slot's reservation, and later the `SlotLock` that replaces it. Locks are committed, aborted and
/// recovered by `LockStep`s.
package enum CrossSlotStep: Equatable, Sendable {
    /// Reserves the slot unless the fetch has a ticket, and answers with `SlotAnswer.fetched`.
    case fetch(SlotFetch)
    /// Keeps all reservations of the transaction at this node alive.
    /// - Parameter isLong: whether the requests that wait for them are kept alive too.
    case renew(TransactionID, isLong: Bool)
    /// Ends the reservation of a slot that was only read. Succeeds if it was still held, once the leader is confirmed.
    case validate(Version)
    /// Ends a reservation that nothing depends on.
    case release(Version)
    /// Turns the reservation into a durable lock with these effects. Staged effects may take several of these steps.
    case prepare(Version, home: SlotLock.ID, SlotEffects)
    /// At the home: applies its effects, and records that the other locks are committed.
    /// - Parameter reply: kept for a client that sends its request again.
    case decide(Version, SlotEffects, others: [SlotLock.ID], reply: [UInt8]?)
    /// Ends the reservation of a whole shard with an entry that marks it with this `Cut`.
    case markCut(Version, UInt64)
    /// A step of a parallel commit, which addresses a whole shard.
    case bundle(BundleStep)

    package var isWrite: Bool {
        switch self {
        case .fetch, .renew, .validate, .release: false
        case .prepare, .decide, .markCut: true
        case .bundle(let step): step.isWrite
        }
    }

    func isOf(_ slot: Slot) -> Bool {
        switch self {
        case .fetch(let fetch): fetch.names.allSatisfy(slot.mayHold)
        case .renew, .validate, .release, .markCut, .bundle: true
        case .prepare(_, _, let effects), .decide(_, let effects, _, _): effects.areOf(slot)
        }
    }
}

extension Version {
    /// Tickets count down from the last sequence of an epoch, and writes count up from the first.
    package static func ticket(_ number: UInt64, in epoch: Epoch) -> Version {
        Version(epoch: epoch, sequence: sequenceMax - number % (sequenceMax / 2))
    }

    package var isTicket: Bool { sequence > Self.sequenceMax / 2 }
}
