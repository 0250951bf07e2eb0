import TorcRedis

/// The union, intersection or difference of sets and sorted sets.
struct Combination {
    enum Operation { case union, intersection, difference }
    enum Aggregate { case sum, min, max }
    typealias Source = (operand: Operand, count: Int, weight: Double)

    private struct Name: Hashable {
        let bytes: Bytes

        static func == (left: Name, right: Name) -> Bool { left.bytes.isSame(as: right.bytes) }
        func hash(into hasher: inout Hasher) { hasher.combine(bytes: bytes) }
    }

    /// How many members a command with a LIMIT has other shards look up at once.
    private static let needlessLookupsMax: Int = 1_024

    private let context: Context
    private let operation: Operation
    /// At least one.
    var sources: [Source] = []
    var aggregate = Aggregate.sum

    init(_ operation: Operation, of keys: Range<Int>, takesSorted: Bool, _ context: Context) throws(RedisFault) {
        (self.context, self.operation) = (context, operation)
        for index in keys {
            try context.spend(4)
            let operand = try Operand(at: context.key(index), takesSorted: takesSorted, in: context)
            sources.append((operand, try operand.count, 1))
        }
    }

    /// `[LIMIT limit]…` up to the last word; 0: none.
    static func limit(from first: Int, _ context: Context) throws(RedisFault) -> Int {
        var limit = 0
        for index in stride(from: first, to: context.count, by: 2) {
            guard index + 1 < context.count, context[index].means("limit") else { throw .syntax }
            limit = try context.integer(index + 1, atLeast: 0, or: "ERR LIMIT can't be negative")
        }
        return limit
    }

    /// Copies, in the order in which they were met.
    func elements() throws(RedisFault) -> [SortedSet.Element] {
        guard operation != .union else { return try union() }
        var all: [SortedSet.Element] = []
        try filter {
            all.append((context.joined($0), $1))
            return true
        }
        return all
    }

    /// Not of a union.
    func count(upTo limit: Int) throws(RedisFault) -> Int {
        var count = 0
        try filter(mayStop: limit > 0) { _, _ in
            count += 1
            return count != limit
        }
        return count
    }

    /// The order in which Redis adds scores, on which their rounding depends.
    private var smallestFirst: [Source] { sources.sorted { $0.count < $1.count } }

    private func union() throws(RedisFault) -> [SortedSet.Element] {
        var all: [SortedSet.Element] = []
        var places: [Name: Int] = [:]
        for source in smallestFirst {
            try source.operand.walk { member, score throws(RedisFault) in
                try context.spend(4)
                let score = orZero(score * source.weight)
                if let place = places[Name(bytes: member)] {
                    all[place].score = aggregated(all[place].score, score)
                } else {
                    places[Name(bytes: member)] = all.count
                    all.append((context.joined(member), score))
                }
                return true
            }
        }
        return all
    }

    /// The members of one source that are in all others, or in none.
    /// - Parameter mayStop: true if the first few may be enough.
    private func filter(mayStop: Bool = false, _ body: (Bytes, Double) -> Bool) throws(RedisFault) {
        let sources: [Source] = operation == .difference ? sources : smallestFirst
        var (known, index): ([[Double]?], Int) = ([], -1)
        if context.draft.scope == .allSlots, !mayStop || sources[0].count <= Self.needlessLookupsMax {
            for other in sources.dropFirst() {
                known.append(try other.operand.scoresAtLeader(ofMembersOf: sources[0].operand, context))
            }
        }
        try sources[0].operand.walk { member, score throws(RedisFault) in
            var score: Double = orZero(score * sources[0].weight)
            index += 1
            for (number, other) in sources.dropFirst().enumerated() {
                try context.spend()
                let found: Double? =
                    if !known.isEmpty, let score = known[number]?[index] { score.isNaN ? nil : score } else {
                        try other.operand.score(of: member)
                    }
                guard (found == nil) == (operation == .difference) else { return true }
                if let found { score = aggregated(score, found * other.weight) }
            }
            return body(member, score)
        }
    }

    private func orZero(_ score: Double) -> Double { score.isNaN ? 0 : score }

    private func aggregated(_ score: Double, _ other: Double) -> Double {
        switch aggregate {
        case .sum: orZero(score + other)
        case .min: other < score ? other : score
        case .max: other > score ? other : score
        }
    }
}
