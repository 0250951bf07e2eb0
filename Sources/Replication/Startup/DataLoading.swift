import TorcBase
import TorcModel
import TorcStore
import TorcWire

/// Follows a store that loads its table while the node already serves (docs/design/storage.md#serving-while-loading).
///
/// Invariant: a slot that is still loading may have expiries that the store cannot list. So nothing that was learned of a slot's expiries
/// outlasts its loading.
package final class DataLoading: OwnedByReplicator {
    /// The slots with a lower index are loaded, as of the last tick.
    private var loadedCount: Int = Slot.count
    private var since: Instant = .zero

    package let link: ReplicatorLink

    init(_ link: ReplicatorLink) { self.link = link }

    package var isUnderWay: Bool { loadedCount < Slot.count }
    package func hasLoaded(_ slot: Slot) -> Bool { slot.index < loadedCount }

    func begin() {
        (loadedCount, since) = (replicator.coldStore?.loadedSlotCount ?? Slot.count, now)
        if isUnderWay { notice(.info("the data is loaded in the background; until then some requests wait for the disk")) }
    }

    func onTick() {
        guard isUnderWay, let count = replicator.coldStore?.loadedSlotCount, count > loadedCount else { return }
        for case let slot? in (loadedCount..<count).lazy.map(Slot.init) where !has(.forgetLoadedExpiries) {
            replicator.census.setSoonestExpiry(Timestamp(milliseconds: 0), in: slot)
        }
        loadedCount = count
        guard !isUnderWay else { return }
        notice(.info("all data is in memory, \(now.since(since).wholeMilliseconds) ms after the start"))
        replicator.connectedPeers.forEach(announce)
    }

    func announce(to node: NodeID) { send(.loading(isUnderWay), to: node) }

    /// Whether a leader should not hand over to that member yet, since it or another member can serve from memory.
    /// - Parameter mustYield: true if the leader cannot stay.
    func shouldPassOver(_ flow: Flow, of leadership: Leadership, mustYield: Bool) -> Bool {
        flow.peer.isLoading
            && (!mustYield
                || leadership.flows.contains { $0.isMember && $0.isDeclared && !$0.peer.isLoading && !$0.peer.isStopping })
    }
}
