import TorcBase

/// Samples how long forwarded requests take.
extension Coordinator {
    package var callTimes: DurationHistogram { calls.histogram }

    /// Starts timing the latest request, if it was forwarded in this turn.
    func timeCall() {
        let number = inFlight.next - 1
        guard let (node, deadline) = inFlight.whereabouts(number), node != replicator.me.node,
            deadline == nextDeadline
        else { return }
        calls.begin(number, at: replicator.now)
    }

    func endCallIfAnswered() {
        if let number = calls.subject, !inFlight.contains(number) { calls.end(at: replicator.now) }
    }
}
