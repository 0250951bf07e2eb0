/// How long the timed calls of one command took, in buckets that are at most a quarter wider than their lower bound.
struct CommandTimes {
    /// The last one ends at 2^26 µs, about a minute, and also counts what took longer.
    private static let bucketCount: Int = 100

    private var buckets: [UInt64] = []
    private(set) var count: UInt64 = 0
    private var nanoseconds: UInt64 = 0

    /// In microseconds; 0 if no call was timed.
    var mean: Double { count == 0 ? 0 : Double(nanoseconds) / Double(count) / 1_000 }

    mutating func note(nanoseconds: UInt64) {
        if buckets.isEmpty { buckets = Array(repeating: 0, count: Self.bucketCount) }
        let below: UInt64 = (max(nanoseconds, 1) - 1) / 1_000
        let shift: Int = max(0, UInt64.bitWidth - below.leadingZeroBitCount - 3)
        buckets[min(4 * shift + Int(below >> shift), Self.bucketCount - 1)] += 1
        count += 1
        self.nanoseconds &+= nanoseconds
    }

    /// The upper bound of a bucket in microseconds.
    private static func bound(of bucket: Int) -> UInt64 {
        bucket < 8 ? UInt64(bucket + 1) : UInt64(bucket % 4 + 5) << (bucket / 4 - 1)
    }

    /// The microseconds within which at least that share of the calls ended.
    func percentile(permille: UInt64) -> UInt64 {
        var calls: UInt64 = 0
        let bucket: Int? = buckets.firstIndex { count in
            calls += count
            return calls * 1_000 >= self.count * permille
        }
        return bucket.map(Self.bound) ?? 0
    }

    /// How many calls ended within each power of two of microseconds. A bound that adds no call is left out.
    var cumulative: [(microseconds: UInt64, calls: UInt64)] {
        var (rows, calls): ([(microseconds: UInt64, calls: UInt64)], UInt64) = ([], 0)
        for (bucket, count) in buckets.enumerated() {
            calls += count
            let bound: UInt64 = Self.bound(of: bucket)
            if bound.nonzeroBitCount == 1, calls > rows.last?.calls ?? 0 { rows.append((bound, calls)) }
        }
        return rows
    }
}
