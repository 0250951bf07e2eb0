/// Finds the items with the most weight in a stream, in bounded memory: Space-Saving (Metwally et al., 2005), pruned in batches.
///
/// Invariants:
/// - It holds at most twice `capacity` items.
/// - An item's weight is never too high, and at most `errorMax` too low. A missing item has the weight 0.
/// - `errorMax` is at most the total weight divided by `capacity`.
package struct HeavyHitters<Item: Hashable> {
    package struct Count {
        package fileprivate(set) var weight: Int = 0
        /// A second sum that does not affect the rank, such as the writes among the requests.
        package fileprivate(set) var extra: Int = 0
        /// The weight that the item may have had before it was admitted.
        fileprivate let error: Int
    }

    private let capacity: Int
    private var counts: [Item: Count] = [:]
    package private(set) var errorMax: Int = 0

    package init(capacity: Int) { self.capacity = capacity }

    package var count: Int { counts.count }

    package mutating func add(_ item: Item, weight: Int, extra: Int = 0) {
        var count: Count = counts[item] ?? Count(error: errorMax)
        count.weight &+= weight
        count.extra &+= extra
        counts[item] = count
        if counts.count > 2 * capacity { prune() }
    }

    /// The heaviest items first.
    package func top(_ countMax: Int) -> [(item: Item, count: Count)] {
        counts.sorted { $0.value.weight > $1.value.weight }.prefix(countMax).map { ($0.key, $0.value) }
    }

    private mutating func prune() {
        let bounds: [Int] = counts.values.map { $0.weight &+ $0.error }.sorted(by: >)
        let cut: Int = bounds[capacity]
        counts = counts.filter { $0.value.weight &+ $0.value.error > cut }
        errorMax = cut
    }
}
