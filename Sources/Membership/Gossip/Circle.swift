import TorcBase

/// The nodes on a circle, in the order of a hash of their ids, which is the same for all: each node watches
/// the next ones on it. (Rapid, Suresh et al., USENIX ATC 2018: a graph of monitors that is known to all.)
///
/// Hashing makes the order independent of racks and start times.
struct Circle {
    private var positions: [(position: UInt64, number: Int)] = []

    mutating func insert(_ number: Int, at position: UInt64) {
        positions.insert((position, number), at: index(of: position, number))
    }

    /// The first `count` nodes after `number` for which `isWanted` holds, or as many as there are.
    func next(_ count: Int, after number: Int, at position: UInt64, where isWanted: (Int) -> Bool) -> [Int] {
        guard count > 0 else { return [] }
        let start = index(of: position, number)
        var found: [Int] = []
        for step in 1..<max(positions.count, 1) {
            let number = positions[(start + step) % positions.count].number
            if isWanted(number) { found.append(number) }
            if found.count == count { break }
        }
        return found
    }

    /// The node's index, or where it would be inserted.
    private func index(of position: UInt64, _ number: Int) -> Int {
        positions.indices.partition { (positions[$0].position, positions[$0].number) < (position, number) }
    }
}
