import TorcBase

/// What a leader has been promised by one member, on the present connection (`Confirmations`).
///
/// Invariant: a lease counts from before its request left, so the member's promise, which counts from its arrival, ends later.
struct Lease {
    /// The request that is not answered yet.
    private var request: (round: UInt64, askedAt: Instant)?
    private var renewsAt: Instant = .zero
    private var endsAt: Instant = .zero

    func holds(at time: Instant) -> Bool { time < endsAt }

    /// Half of it is used up, and no renewal is under way.
    func needsRenewal(at time: Instant) -> Bool { request == nil && time >= renewsAt }

    mutating func noteRequest(_ round: UInt64, at time: Instant) { request = (round, time) }

    /// Confirmations come in the order of their requests, so a later round shows that the member has seen the request too.
    mutating func onConfirmation(_ round: UInt64, usableFor span: Duration) {
        guard let (asked, askedAt) = request, round >= asked else { return }
        (request, renewsAt, endsAt) = (nil, askedAt + span / 2, askedAt + span)
    }
}
