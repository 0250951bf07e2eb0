import TorcBase
import TorcModel
import TorcStore

/// `avg_ttl` of INFO. As in Redis it is estimated from a sample. No disk is read for it.
extension KeyQueries {
    private static let sampledSlotsMax: Int = 32
    private static let sampleSize: Int = 64
    /// Bounds the search in a slot where few entries have a TTL.
    private static let expiryDrawsMax: Int = 1_024

    /// The mean time to live in milliseconds of the database's keys that expire, in the slots that this node leads; 0 without any.
    package func averageTTL(of database: Database) -> UInt64 {
        var random: Random = Random(seed: now.microseconds)
        let slots: [Slot] =
            database.slot.map { [$0] } ?? replicator.ledSlots.filter { census.expiries[$0] != 0 }
        let step: Int = max(slots.count / Self.sampledSlotsMax, 1)
        let ttls: [UInt64] = stride(from: 0, to: slots.count, by: step)
            .flatMap { sampleExpiries(of: database, in: slots[$0], using: &random) }
            .map { $0.milliseconds.less(wallTime.milliseconds) }
        // Divided first, since a ttl may take nearly all 64 bits.
        return ttls.reduce(0) { $0 + $1 / UInt64(ttls.count) }
    }

    private func sampleExpiries(of database: Database, in slot: Slot, using random: inout Random) -> [Timestamp] {
        var drawn: [Timestamp] = []
        for _ in 0..<(census.expiries[slot] ?? 0 > Self.sampleSize ? Self.expiryDrawsMax : 0) where drawn.count < Self.sampleSize
        {
            guard let name = store.randomKeyInMemory(in: slot, { Int.random(in: 0..<$0, using: &random) }),
                Database(of: name, in: slot) == database
            else { continue }
            _ = name.withUnsafeBytes { store.look(in: slot, at: $0) { if let expiry = $0?.expiry { drawn.append(expiry) } } }
        }
        guard drawn.isEmpty else { return drawn }
        let soonest: [Expiry] = (try? store.expiries(in: slot, from: wallTime, countMax: Self.sampleSize)) ?? []
        return soonest.filter { Database(of: $0.key, in: slot) == database }.map(\.at)
    }
}
