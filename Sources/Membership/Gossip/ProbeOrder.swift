import TorcBase

/// Round-robin over all peers, shuffled for each round, which bounds the time until a dead node is probed (SWIM paper, section
/// 4.3).
struct ProbeOrder {
    private var order: [Int] = []
    private var position = 0
    /// Peers to probe first, because their link broke or another node suspects them.
    private var urgent: [Int] = []

    /// Inserts a new peer at a random position in the rest of the round.
    mutating func insert(_ number: Int, random: inout Random) {
        order.insert(number, at: Int.random(in: position...order.count, using: &random))
    }

    mutating func prioritize(_ number: Int) {
        if !urgent.contains(number) { urgent.append(number) }
    }

    /// - Returns: the next urgent peer that is reachable.
    mutating func nextUrgent(isReachable: (Int) -> Bool) -> Int? {
        while !urgent.isEmpty {
            let number = urgent.removeFirst()
            if isReachable(number) { return number }
        }
        return nil
    }

    /// - Returns: the next peer of the round for which `isReachable` holds; nil when there is none.
    mutating func next(random: inout Random, isReachable: (Int) -> Bool) -> Int? {
        for _ in 0..<order.count {
            if position >= order.count {
                order.shuffle(using: &random)
                position = 0
            }
            let number = order[position]
            position += 1
            if isReachable(number) { return number }
        }
        return nil
    }
}
