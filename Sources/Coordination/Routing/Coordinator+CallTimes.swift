import TorcBase

/// How long other nodes take for what clients ask of this one: for some of the requests that are sent on.
extension Coordinator {
    package var callTimes: DurationHistogram { calls.histogram }

    /// Times the last request that was submitted, if another node was sent it in this turn.
    func timeCall() {
        let number = inFlight.next - 1
        guard let (node, deadline) = inFlight.whereabouts(number), node != replicator.me.node,
            deadline == nextDeadline
        else { return }
        calls.begin(number, at: replicator.now)
    }

    /// Every turn in which one is being timed.
    func endCallIfAnswered() {
        if let number = calls.subject, !inFlight.contains(number) { calls.end(at: replicator.now) }
    }
}
