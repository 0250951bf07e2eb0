import TorcModel

/// Interns member lists.  A ring has fewer distinct lists than shards.
struct MemberLists {
    /// Enough for any settled ring except a very large one, in which some lists are then stored twice.
    private static let countMax = 1_024

    private var known: Set<[Member]> = []

    /// Returns an equal list with shared storage.
    mutating func shared(_ list: [Member]) -> [Member] {
        if known.count >= Self.countMax { known = [] }
        return known.insert(list).memberAfterInsert
    }

    mutating func shared(_ configuration: Configuration) -> Configuration {
        Configuration(
            epoch: configuration.epoch, members: shared(configuration.members), base: configuration.base,
            repair: configuration.repair,
            slots: configuration.slots, shapeEpoch: configuration.shapeEpoch, reshaping: configuration.reshaping)
    }
}
