import TorcBase
import TorcModel
import TorcReplication

/// The slots for which this node's cross-slot requests keep having to wait.
///
/// Requests soon leave a slow transaction and go on alone, since only one of its keys may be held for long. On hot keys that would feed on
/// itself: each further transaction lengthens the line at the leaders, which breaks up further groups. So groups on hot slots stay together.
final class HotSlots {
    /// How long they do. It is enough for several transactions of each node to have their turn on a key.
    static let patience: Duration = .seconds(2)
    /// A transaction that has no locks by then counts as delayed.
    static let delay: Duration = .milliseconds(100)
    private static let delaysMin: Int = 3
    private static let coolingTime: Duration = .seconds(2)

    private(set) var all: SlotSet = SlotSet()
    private let replicator: Replicator
    private var delays: [Slot: (count: Int, latestAt: Instant)] = [:]

    init(_ replicator: Replicator) { self.replicator = replicator }

    /// Counts one delayed request.
    func noteDelay(in slot: Slot) {
        let count: Int = (delays[slot]?.count ?? 0) + 1
        delays[slot] = (count, replicator.now)
        if count >= Self.delaysMin, !replicator.has(.splitContendedGroups) { all.insert(slot) }
    }

    /// No slot is hot while a shard lacks its majority, so that its requests fail in time.
    func onTick() {
        guard !delays.isEmpty else { return }
        let (now, isWhole): (Instant, Bool) = (replicator.now, replicator.areAllMajoritiesAlive)
        for (slot, delay) in delays where !isWhole || now.since(delay.latestAt) >= Self.coolingTime {
            delays[slot] = nil
            all.remove(slot)
        }
    }
}

extension Replicator {
    var areAllMajoritiesAlive: Bool {
        configuredReplicas.allSatisfy { $0.configuration.map { $0.members.count(where: isAlive) >= $0.majority } ?? true }
    }
}
