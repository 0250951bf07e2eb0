import TorcBase

/// Divides replicas among nodes or zones in proportion to weight, within bounds.
///
/// For example, a node holds a slot at most once, and a zone may need a replica of every slot. What a bound withholds goes to
/// the others by weight. Shares count in 1,024ths of a replica, so that rounding errors stay small.
enum Shares {
    /// One replica.
    static let place = 1_024

    /// A node or a zone.
    struct Party {
        let weight: Int
        /// Never less than this.
        var atLeast = 0
        /// Never more than this.
        var atMost = Int.max
    }

    /// The smallest shares `clamp(rate × weight)` that add up to `total` or, as each is rounded up, to a
    /// little more. Less where the upper bounds allow no more.
    static func divide(_ total: Int, among parties: [Party]) -> [Int] {
        // The rate is in 2^-20 shares per weight: at 2^50 the lightest party has a million places.
        let rate: Int = (0..<(1 << 50)).partition { shares(at: $0, of: parties).reduce(0, +) < total }
        return shares(at: rate, of: parties)
    }

    /// A node's quota in replicas: `ceil(1.10 × share)`.
    static func bound(of share: Int) -> Int { (share * 11 + place * 10 - 1) / (place * 10) }

    private static func shares(at rate: Int, of parties: [Party]) -> [Int] {
        parties.map { party in
            // A weight is at most 64 a node: with thousands of them a zone's product could overflow.
            let (product, overflow) = rate.multipliedReportingOverflow(by: party.weight)
            let share = overflow ? Int.max : (product >> 20) + 1
            return max(min(share, party.atMost), party.atLeast)
        }
    }
}
