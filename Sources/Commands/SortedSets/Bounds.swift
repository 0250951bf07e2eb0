import TorcBase
import TorcRedis

/// The two words that name a part of a sorted set.
enum Bounds {
    enum Kind { case rank, score, name }
    typealias Score = (value: Double, isOpen: Bool)

    case ranks(Int, Int)
    case scores(Score, Score)
    /// With their first bytes: `-`, `+`, `(` or `[`.
    case names(Bytes, Bytes)

    init(_ kind: Kind, _ low: Int, _ high: Int, _ context: Context) throws(RedisFault) {
        switch kind {
        case .rank: self = .ranks(try context.integer(low), try context.integer(high))
        case .score: self = .scores(try Self.score(context[low], context), try Self.score(context[high], context))
        case .name: self = .names(try Self.name(context[low]), try Self.name(context[high]))
        }
    }

    private static func score(_ word: Bytes, _ context: Context) throws(RedisFault) -> Score {
        let isOpen = word.first == UInt8(ascii: "(")
        guard let value = context.lenientDouble(word.behind(isOpen ? 1 : 0)) else {
            throw RedisFault("ERR min or max is not a float")
        }
        return (value, isOpen)
    }

    private static func name(_ word: Bytes) throws(RedisFault) -> Bytes {
        switch word.first.map(Unicode.Scalar.init) {
        case "(", "[": return word
        case "-", "+": if word.count == 1 || word[1] == 0 { return word }
        default: break
        }
        throw RedisFault("ERR min or max not valid string range item")
    }

    /// - Parameter reversed: ranks count from the highest score.
    func ranks(in set: SortedSet, reversed: Bool = false) throws(RedisFault) -> Range<Int> {
        let count = try set.count
        let (start, end): (Int, Int)
        switch self {
        case .ranks(let first, let last):
            let range = Range(first: first, last: last, among: count)
            return reversed ? count - range.upperBound..<count - range.lowerBound : range
        case .scores(let low, let high):
            (start, end) = (
                try set.count(below: low.value, orAt: low.isOpen), try set.count(below: high.value, orAt: !high.isOpen)
            )
        case .names(let low, let high):
            (start, end) = (try Self.rank(of: low, in: set, passing: "("), try Self.rank(of: high, in: set, passing: "["))
        }
        guard end <= count else { throw .damaged }
        return start < end ? start..<end : 0..<0
    }

    /// - Parameter passing: with this first byte the rank is behind the name.
    private static func rank(of word: Bytes, in set: SortedSet, passing: Unicode.Scalar) throws(RedisFault) -> Int {
        let (count, mark, name) = (try set.count, Unicode.Scalar(word[0]), word.behind(1))
        guard mark != "-", mark != "+" else { return mark == "-" ? 0 : count }
        let score = set.score(of: try set.byScore.item(at: 0))
        if score == set.score(of: try set.byScore.item(at: count - 1)) {
            let place = try set.byScore.find(set.key(score, name))
            return try place.rank + (place.isFound && mark == passing ? 1 : 0)
        }
        // Redis promises nothing for unequal scores, but finds the names where they ascend with them.
        return try (0..<count).partition { rank throws(RedisFault) in
            try set.member(of: set.byScore.item(at: rank)).order(to: name) < (mark == passing ? 1 : 0)
        }
    }
}
