import TorcModel

/// A map from hashes of keys to versions. Unlike a `Dictionary` it does not hash its keys a second time.
struct VersionsByHash {
    private typealias Bucket = (hash: UInt64, version: Version)

    /// Odd, and unknown to clients, so that they cannot choose keys that crowd one bucket. No decision depends on the buckets' order.
    private static let multiplier: UInt64 = UInt64(truncatingIfNeeded: 0.hashValue) | 1

    /// Open addressing. A free bucket has version zero, which no write has; at least half of the buckets are free.
    private var buckets: [Bucket] = [Bucket](repeating: (0, .zero), count: 64)
    private(set) var count: Int = 0

    subscript(hash: UInt64) -> Version? {
        let version: Version = buckets[index(of: hash)].version
        return version == .zero ? nil : version
    }

    mutating func set(_ version: Version, at hash: UInt64) {
        let index: Int = index(of: hash)
        if buckets[index].version == .zero { count += 1 }
        buckets[index] = (hash, version)
        if count * 2 > buckets.count { grow() }
    }

    private func index(of hash: UInt64) -> Int {
        var index: Int = Int((hash &* Self.multiplier) >> (64 - buckets.count.trailingZeroBitCount))
        while buckets[index].version != .zero, buckets[index].hash != hash { index = (index + 1) & (buckets.count - 1) }
        return index
    }

    private mutating func grow() {
        let old: [Bucket] = buckets
        buckets = [Bucket](repeating: (0, .zero), count: old.count * 4)
        for bucket in old where bucket.version != .zero { buckets[index(of: bucket.hash)] = bucket }
    }
}
