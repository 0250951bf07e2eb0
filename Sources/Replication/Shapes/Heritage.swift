import TorcConsensus
import TorcModel

/// What a new shard's replica gets from the replicas that had its slots.
///
/// Invariant: the copy stays whole only if it is a prefix of the new shard's history. That is so for a part of one whole copy, and
/// for a union whose parts are all here up to their ends. Any other data counts as partial, and is compared with a complete copy.
struct Heritage {
    let sources: [Replica]
    private(set) var holding: Replica.Holding
    private var heldEpoch: Epoch = 0
    private(set) var position: Version
    private var bases: BaseHistory = BaseHistory()

    /// - Precondition: the logs of `old` have no pending entries.
    init(for configuration: Configuration, of old: [Replica], hasMutant: Bool) {
        let slots: SlotSet = configuration.slots
        sources =
            old.count == 1
            ? old : old.filter { slots.contains($0.firstSlot) || $0.slotCount > 1 && !$0.slots.intersection(slots).isEmpty }
        holding = sources.allSatisfy { $0.holding == .nothing } ? .nothing : .partial
        position = sources.map { $0.log.commit }.max() ?? .zero
        guard sources.allSatisfy({ $0.holding == .whole }) else { return }
        if configuration.parts.isEmpty {
            guard sources.count == 1, slots.isSubset(of: sources[0].slots) else { return }
            (holding, heldEpoch, bases) = (.whole, sources[0].heldEpoch, sources[0].bases)
            if hasMutant { position = max(position, configuration.base) }
        } else if sources.count == configuration.parts.count,
            sources.allSatisfy({ $0.isHeld && configuration.end(of: $0) == $0.log.commit }) || hasMutant
        {
            (holding, heldEpoch, position) = (.whole, configuration.epoch, configuration.base)
        }
    }

    /// The nodes that may have a copy.
    var members: [Member] { sources.first?.configuration?.members ?? [] }

    /// - Precondition: `new` has its slots, and no configuration yet.
    func pass(to new: Replica) {
        // Notices of durability name a shard and a generation, and the new shard may have the name of an old one.
        new.generation = (sources.map(\.generation).max() ?? 0) &+ 1
        new.ledBefore = sources.map(\.ledBefore).max() ?? 0
        guard holding != .nothing else { return }
        (new.holding, new.heldEpoch, new.bases) = (holding, heldEpoch, bases)
        new.log = ShardLog(at: position)
        new.addUpTallies()
        guard holding == .whole else { return }
        (new.isCorrupt, new.isDisputed) = (sources.contains(where: \.isCorrupt), sources.contains(where: \.isDisputed))
    }
}
