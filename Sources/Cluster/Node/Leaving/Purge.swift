import TorcControl
import TorcReplication

/// PURGE: drops the copies that this node no longer needs, and waits for that. It only hurries what the node does anyway, with the same
/// proof: the slot's leader has seen all members complete, with equal digests.
struct Purge {
    /// After this long without progress, the remaining copies wait for something else.
    private static let purgePatience = Duration.seconds(1)
    private static let purgeTimeMax = Duration.seconds(5)

    unowned let local: any LocalNode
    unowned let surveys: Surveys
    let replicator: Replicator

    func run(_ completion: @escaping (PurgeReport) -> Void) {
        let before = replicator.reporter.syncCounters
        replicator.surplusCopies.hurryDrops()
        watchPurge(DepartureWatch(now: local.now), since: before, completion)
    }

    private func watchPurge(_ watch: DepartureWatch, since before: SyncCounters, _ completion: @escaping (PurgeReport) -> Void) {
        let left = replicator.surplusCopies.surplusReplicas
        var watch = watch
        watch.note(left.count, now: local.now)
        let isOver = watch.rests(for: Self.purgePatience, now: local.now) || local.now.since(watch.begunAt) >= Self.purgeTimeMax
        guard left.isEmpty || isOver else {
            return surveys.retryNextTick { watchPurge(watch, since: before, completion) }
        }
        let after = replicator.reporter.syncCounters
        completion(
            PurgeReport(
                copies: after.copiesDropped - before.copiesDropped, keys: after.keysDropped - before.keysDropped,
                bytes: after.bytesDropped - before.bytesDropped, left: left.reduce(0) { $0 + $1.slotCount },
                waitingFor: left.first.flatMap(replicator.reporter.waiting)?.why))
    }
}
