import TorcBase
import TorcModel
import TorcStore
import TorcWire

/// Reports on this node's copies.
extension StatusReporter {
    /// The sizes of those `slots` of which this node has a trusted copy.
    package func sizes(of slots: [Slot]) -> [SlotSize] {
        slots.filter(replicator.isTrusted).map(replicator.tally(of:)).map {
            SlotSize(slot: $0.slot, keys: $0.keys, bytes: $0.bytes)
        }
    }

    /// One item for each slot, as if it were a shard by itself.
    package var slotConfigurations: [ShardConfiguration] {
        replicator.configurations.slots.compactMap { slot in
            replicator.configuration(of: slot).map { ShardConfiguration(shard: ShardID(startingAt: slot), configuration: $0) }
        }
    }

    /// The minimum time for a learner to start copies of `count` slots.
    package func learningTime(of count: Int) -> Duration { copier.learningTime(of: count) }

    /// The slots in which this node has data or is a member.
    package var copiedSlots: SlotSet {
        let copied: [Replica] = replicator.configuredReplicas.filter { $0.holding != .nothing || $0.isMember(me) }
        return replicator.configurations.slots(of: ShardSet(copied.map(\.shard)))
    }

    /// Groups the slots by their current members, the largest group first.
    package func holders(of slots: SlotSet) -> [DepartureProof.Group] {
        struct Fate: Hashable {
            let members: [Member]
            let isCompared: Bool
        }
        let groups = Dictionary(grouping: slots) { slot in
            Fate(
                members: (replicator.configuration(of: slot)?.members ?? []).sorted(),
                isCompared: sync.provenDrops.contains(replicator.shard(of: slot))
            )
        }
        return groups.map { DepartureProof.Group(members: $0.members.map(\.node), slots: $1, isCompared: $0.isCompared) }
            .sorted { ($1.slots.count, $0.slots[0]) < ($0.slots.count, $1.slots[0]) }
    }

    /// A line for each of the largest groups, and one for the rest.
    package func lines(of proof: DepartureProof) -> [String] {
        let linesMax = 20
        let lines = proof.groups.prefix(linesMax).map { group in
            let copies = group.isCompared ? "" : ", of which there was no copy here yet,"
            return "\(describe(group.slots))\(copies) to \(group.members.map(\.text).joined(separator: ", "))"
        }
        let others = proof.groups.dropFirst(linesMax)
        guard !others.isEmpty else { return lines }
        return lines + ["\(others.reduce(0) { $0 + $1.slots.count }) slots to \(others.count) other groups of nodes"]
    }

    package var syncCounters: SyncCounters { sync.counters }
    /// Slots that are being copied to this node.
    package var copiesUnderWay: Int { copier.active.count }
    /// Committed writes that are kept for members that lack them.
    package var backlogBytes: Int { replicator.backlog.bytes }

    /// Logs what catch-up has transferred, once it is idle.
    func reportSync() {
        guard copier.isIdle, let summary = sync.takeSummary() else { return }
        notice(.info("sync: \(summary)"))
    }
}
