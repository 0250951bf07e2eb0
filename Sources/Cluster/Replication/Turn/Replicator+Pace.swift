import TorcBase

/// What is not begun at once, so that the clients of a node have the processor in between.
extension Replicator {
    /// When this node wants a turn though nothing happens; nil: it wants none.
    package var nextTurnAt: Instant? {
        if agenda.isReviewing || spreading.isAnyLagging || hasUntoldEvents { return now }
        let flushes: Instant? = census.flushing.isEmpty ? nil : flushCollector.nextStepAt
        let evictions: Instant? = hasMemoryLimits ? evictor.nextStepAt : nil
        let removals: Instant? = earliest(earliest(collector.nextStepAt, flushes), evictions)
        let ownWrites = earliest(removals, earliest(earliest(locks.nextStepAt, locks.pollAt), procedures.long.nextStepAt))
        let changes: Instant? = earliest(leases.nextDueAt, earliest(closings.nextAt, copier.places.nextAt))
        return earliest(earliest(earliest(outgoing.settledDueAt, unsent.dueAt), ownWrites), changes).map { max(now, $0) }
    }

    private func earliest(_ one: Instant?, _ other: Instant?) -> Instant? {
        guard let one, let other else { return one ?? other }
        return min(one, other)
    }
}
