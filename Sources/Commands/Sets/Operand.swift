import TorcEngine
import TorcRedis

/// A key of a `Combination`. The members of a set have the score 1.
enum Operand {
    case nothing
    case set(MemberSet)
    case sorted(SortedSet)

    /// With more lookups for its size, or for longer members, it is cheaper to fetch an operand's pages.
    private static let membersPerLookupMin: Int = 4
    private static let lookupBytesMax: Int = 1_024

    init(at entry: DraftEntry, takesSorted: Bool, in context: Context) throws(RedisFault) {
        if takesSorted, entry.head?.kind == .zset, let set = try SortedSet(at: entry, in: context) {
            self = .sorted(set)
        } else {
            self = try MemberSet(at: entry, in: context).map(Self.set) ?? .nothing
        }
    }

    var count: Int {
        get throws(RedisFault) {
            switch self {
            case .nothing: 0
            case .set(let set): try set.count
            case .sorted(let set): try set.count
            }
        }
    }

    func score(of member: Bytes) throws(RedisFault) -> Double? {
        switch self {
        case .nothing: nil
        case .set(let set): try set.contains(member) ? 1 : nil
        case .sorted(let set): try set.score(of: member)
        }
    }

    /// In a cross-slot transaction, has this operand's leader look up the members of a much smaller one.
    /// - Returns: their scores in the order of `walk`, with NaN for a missing one; nil if they are to be looked up here.
    func scoresAtLeader(ofMembersOf other: Operand, _ context: Context) throws(RedisFault) -> [Double]? {
        guard context.draft.scope == .allSlots, let view = context.view as? CrossSlotView, let key, view.isAtLeader(key),
            try other.count <= min(count / Self.membersPerLookupMin, CrossSlotView.lookupsMax)
        else { return nil }
        var members: [[UInt8]] = []
        try other.walk { member, _ throws(RedisFault) in
            try context.spend(bytes: member.count)
            members.append(Array(member))
            return member.count <= Self.lookupBytesMax
        }
        return members.last?.count ?? 0 <= Self.lookupBytesMax ? view.scores(of: members, at: key) : nil
    }

    private var key: DraftEntry? {
        switch self {
        case .nothing: nil
        case .set(let set): set.head.entry
        case .sorted(let set): set.head.entry
        }
    }

    /// As long as the body returns true.
    func walk(_ body: (Bytes, Double) throws(RedisFault) -> Bool) throws(RedisFault) {
        switch self {
        case .nothing: break
        case .set(let set):
            var cursor = try set.tree.cursor()
            while let item = try cursor.next(), try body(set.members.name(of: item), 1) {}
        case .sorted(let set):
            var cursor = try set.byScore.cursor()
            while let item = try cursor.next(), try body(set.member(of: item), set.score(of: item)) {}
        }
    }
}

extension Context {
    /// As `ProcedureRunner.scores`. It goes on past a missing page, so that one attempt finds all cold ones.
    package func scores(of members: [[UInt8]], at entry: DraftEntry) -> [Double] {
        guard entry.isThere, let operand = try? Operand(at: entry, takesSorted: true, in: self) else { return [] }
        let scores: [Double] = members.compactMap { member in member.withUnsafeBytes { try? operand.score(of: $0) ?? .nan } }
        return scores.count == members.count ? scores : []
    }
}
