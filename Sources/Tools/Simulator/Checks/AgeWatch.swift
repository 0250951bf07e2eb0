import TorcBase
import TorcModel
import TorcReplication

/// Whether the copies of a reader are as young as it takes them to be: each shows all that was committed so long ago.
struct AgeWatch {
    /// By the place of the slot among those of the world: what was committed, and since when.
    private var ends: [[(at: Instant, end: Version)]]

    init(slots: Int) { ends = Array(repeating: [], count: slots) }

    mutating func committed(_ end: Version, in index: Int, at now: Instant) { ends[index].append((now, end)) }

    /// - Returns: what is missing; nil: nothing is.
    func look(at replica: Replica, _ index: Int, of replicator: Replicator, at now: Instant) -> Version? {
        guard replica.isTrusted, let lag = replicator.readReplicas.lag(of: replica.shard) else { return nil }
        // The reader's clock may run slow by some percent.
        let span = min((lag * 105 / 100).wholeMicroseconds, now.microseconds)
        let then = Instant(microseconds: now.microseconds - span)
        guard let end = ends[index].last(where: { $0.at < then })?.end, replica.log.commit < end else { return nil }
        return end
    }
}
