import TorcModel

/// What the coordinator of a cross-slot transaction asks of a slot (docs/design/cross-slot.md).
///
/// A version is a *ticket*: it names a reservation, and the `SlotLock` over the effects that are staged under it.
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
    /// Stores one piece of effects that are too large for a vote.
    case stage(Version, SlotEffects)
    /// Ends the reservation of a whole shard with an entry that marks it with this `Cut`.
    case markCut(Version, UInt64)
    /// A step of a parallel commit, which addresses a whole shard.
    case bundle(BundleStep)

    package var isWrite: Bool {
        switch self {
        case .fetch, .renew, .validate, .release: false
        case .stage, .markCut: true
        case .bundle(let step): step.isWrite
        }
    }

    func isOf(_ slot: Slot) -> Bool {
        switch self {
        case .fetch(let fetch): fetch.names.allSatisfy(slot.mayHold)
        case .renew, .validate, .release, .markCut, .bundle: true
        case .stage(_, let effects): effects.areOf(slot)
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
