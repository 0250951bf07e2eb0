import TorcModel

/// Keeps a shard from running out of versions (docs/design/handover.md#counters).
///
/// Invariant: an epoch ends long before its writes reach the sequence numbers of tickets, and before a ticket repeats. The leader
/// ends it by proposing the same members again. That takes only a majority, so a shard that can commit writes can renew its epoch.
package struct EpochBudget {
    /// Just below 2^32, above which a version no longer fits the short form of an entry in memory.
    package static let writesMax: UInt64 = 4_000_000_000
    /// Half of the distinct tickets. A node numbers the tickets of all its shards with one counter.
    package static let ticketsMax: UInt64 = 1 << 38
    /// The epoch after this one marks unknown versions in session tokens.
    package static let lastEpoch: Epoch = Version.epochMax - 1

    private let firstTicket: UInt64

    /// - Parameter ticketCount: how many tickets the node has issued when it begins to lead the epoch.
    package init(ticketCount: UInt64) { firstTicket = ticketCount }

    package func isSpent(in epoch: Epoch, position: Version, ticketCount: UInt64) -> Bool {
        position.epoch == epoch && position.sequence >= Self.writesMax || ticketCount - firstTicket >= Self.ticketsMax
    }

    /// Epochs cannot be renewed, so the operator is warned once half of them are used.
    package static func warnings(highestEpoch: Epoch) -> [String] {
        guard highestEpoch > lastEpoch / 2 else { return [] }
        return [
            "a slot has used \(highestEpoch) of its \(lastEpoch) epochs, and cannot fail over after the last one: "
                + "restore a backup into a new ring"
        ]
    }
}
