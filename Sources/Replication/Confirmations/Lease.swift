import TorcBase

/// One member's promise to a leader, on the current connection (`Confirmations`).
///
/// Invariant: a lease counts from before its request left, so the member's promise, which counts from its arrival, ends later.
struct Lease {
    /// The outstanding request.
    private var request: (round: UInt64, askedAt: Instant)?
    private var renewsAt: Instant = .zero
    private var endsAt: Instant = .zero

    func holds(at time: Instant) -> Bool { time < endsAt }

    /// True if half of the lease has passed and no renewal is outstanding.
    func needsRenewal(at time: Instant) -> Bool { request == nil && time >= renewsAt }

    mutating func noteRequest(_ round: UInt64, at time: Instant) { request = (round, time) }

    /// Confirmations come in the order of their requests, so a later round shows that the member has seen the request too.
    mutating func onConfirmation(_ round: UInt64, usableFor span: Duration) {
        guard let (asked, askedAt) = request, round >= asked else { return }
        (request, renewsAt, endsAt) = (nil, askedAt + span / 2, askedAt + span)
    }
}
