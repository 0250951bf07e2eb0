import TorcEngine
import TorcModel
import TorcRedis

/// Members with scores. The keys of its first tree are a score in 8 bytes that sort as the numbers do, then the member. Once it is
/// large the second has the members by hash, each with the bits of its score, the highest first, less zero bytes at their end.
///
/// A score of -0 sorts as 0. As in Redis only a large one tells them apart: there its item in the first tree has a value.
///
/// Invariants: no score is NaN; the overflow of a long member belongs to the second tree, and the first borrows it.
struct SortedSet: Poppable {
    typealias Element = (member: Bytes, score: Double)

    static var smallCountMax: Int { 128 }

    let head: Head

    @inline(__always)
    init?(at entry: DraftEntry, in context: Context) throws(RedisFault) {
        guard let head = try Head(.zset, at: entry, in: context) else { return nil }
        self.head = head
    }

    init(newAt entry: DraftEntry, in context: Context) { head = Head(new: .zset, roots: 2, at: entry, in: context) }

    @inline(__always) var byScore: Tree { head.tree(0) }
    @inline(__always) var byMember: Members { Members(tree: head.tree(1), order: .hashed) }
    var count: Int { get throws(RedisFault) { try byScore.count } }

    // MARK: Bytes

    @inline(__always)
    private static func sortable(_ score: Double) -> UInt64 { score < 0 ? ~score.bitPattern : score.bitPattern | 1 << 63 }

    @inline(__always)
    func key(_ score: Double, _ member: Bytes) -> Bytes { head.withContext { $0.joined(8, of: Self.sortable(score), member) } }

    private func value(_ score: Double) -> Bytes {
        head.context.joined(8 - score.bitPattern.trailingZeroBitCount / 8, of: score.bitPattern)
    }

    /// Of an item of `byScore`.
    @inline(__always)
    func score(of item: Item) -> Double {
        guard item.shortValue.isEmpty else { return -0.0 }
        let word = item.keyStart.leadingWord
        return Double(bitPattern: word >> 63 == 0 ? ~word : word ^ 1 << 63)
    }

    @inline(__always) func member(of item: Item) throws(RedisFault) -> Bytes { try byScore.key(of: item).behind(8) }

    /// Of an item of `byMember`.
    @inline(__always) func score(ofIndexed item: Item) -> Double { Double(bitPattern: item.shortValue.leadingWord) }

    // MARK: Reading

    /// What was found for a member, until the next change.
    struct Finding {
        let member: Bytes
        let score: Double?
        /// In `byMember` where it is large, else in `byScore`.
        fileprivate let key: Bytes, place: Place
    }

    func find(_ member: Bytes) throws(RedisFault) -> Finding {
        guard head.isLarge else {
            try head.spend(8)
            let place = try byScore.search(member, behind: 8)
            return Finding(member: member, score: place.isFound ? score(of: try place.item) : nil, key: .empty, place: place)
        }
        let key = byMember.key(for: member)
        let place = try byMember.find(key: key)
        return Finding(member: member, score: place.isFound ? score(ofIndexed: try place.item) : nil, key: key, place: place)
    }

    func score(of member: Bytes) throws(RedisFault) -> Double? { try find(member).score }

    /// How many have a lower score.
    func count(below score: Double, orAt isIncluded: Bool = false) throws(RedisFault) -> Int {
        try byScore.rank(of: head.context.joined(8, of: Self.sortable(score) &+ (isIncluded ? 1 : 0)))
    }

    @inline(__always)
    func forEach(in ranks: Range<Int>, _ body: (Bytes, Double) throws(RedisFault) -> Void) throws(RedisFault) {
        var cursor = try byScore.cursor(at: ranks.lowerBound)
        for _ in ranks {
            let item = try cursor.take()
            try body(member(of: item), score(of: item))
        }
    }

    /// Copies, which last as long as the write.
    func elements(in ranks: Range<Int>) throws(RedisFault) -> [Element] {
        var all: [Element] = []
        try forEach(in: ranks) { all.append((head.context.joined($0), $1)) }
        return all
    }

    // MARK: Changing

    func set(_ member: Bytes, to score: Double) throws(RedisFault) { try set(find(member), to: score) }

    func set(_ found: Finding, to score: Double) throws(RedisFault) {
        guard found.score != score else { return }
        var overflow: Item.Overflow?
        if head.isLarge, let old = found.score {
            overflow = try found.place.item.keyOverflow
            try byMember.tree.replaceValue(at: found.place, with: value(score))
            guard try byScore.remove(key: key(old, found.member)) else { throw .damaged }
        } else if head.isLarge {
            overflow = try byMember.tree.insert(found.key, value(score), at: found.place)
        } else if found.score != nil {
            try byScore.remove(at: found.place)
        } else if try count >= Self.smallCountMax || found.member.count > Members.shortBytesMax {
            try makeLarge()
            return try set(found.member, to: score)
        }
        let key = key(score, found.member)
        try byScore.insert(key, score == 0 && head.isLarge ? value(score) : .empty, at: byScore.find(key), borrowing: overflow)
    }

    /// Redis picks the large encoding by the number of members that a command names, even if none of them is new.
    @inline(__always)
    func prepare(forCount count: Int) throws(RedisFault) {
        if count > Self.smallCountMax, !head.isLarge { try head.context.quietly(makeLarge) }
    }

    func makeLarge() throws(RedisFault) {
        for (member, score) in try elements(in: 0..<count) { try byMember.tree.set(byMember.key(for: member), value(score)) }
        head.setLarge()
    }

    /// - Returns: whether it was there.
    func remove(_ member: Bytes) throws(RedisFault) -> Bool {
        let found = try find(member)
        guard let score = found.score else { return false }
        if head.isLarge, try !byScore.remove(key: key(score, member)) { throw .damaged }
        try (head.isLarge ? byMember.tree : byScore).remove(at: found.place)
        return true
    }

    /// - Returns: lasts as long as the write.
    @discardableResult
    func remove(at rank: Int) throws(RedisFault) -> Element {
        let place = try byScore.place(at: rank)
        let item = try place.item
        let element = (member: head.context.joined(try member(of: item)), score: score(of: item))
        try byScore.remove(at: place)
        if head.isLarge, try !byMember.remove(element.member) { throw .damaged }
        return element
    }

    func remove(ranks: Range<Int>) throws(RedisFault) {
        guard head.isLarge else { return try byScore.remove(ranks: ranks) }
        let count = try count
        if head.isCheaperAnew(keeping: count - ranks.count, of: count) {
            let kept = try elements(in: 0..<ranks.lowerBound) + elements(in: ranks.upperBound..<count)
            head.removeAll(roots: 2)
            for (member, score) in kept { try set(member, to: score) }
        } else {
            let removed = try elements(in: ranks)
            try byScore.remove(ranks: ranks)
            for (member, _) in removed where try !byMember.remove(member) { throw .damaged }
        }
    }

    /// The end of the commands that store: they take the place of what is there, and their count is the reply.
    /// - Parameters:
    ///   - elements: distinct, and not in the bytes of that key.
    ///   - isCounted: whether Redis knows their number before it stores the first.
    static func store(
        _ elements: [Element], at entry: DraftEntry, as event: KeyEvent.Kind, in context: Context, isCounted: Bool = true
    ) throws(RedisFault) {
        context.reply.integer(elements.count)
        guard !elements.isEmpty else { return context.delete(entry) }
        let set = SortedSet(newAt: entry, in: context)
        // Redis's ZRANGESTORE starts with the small encoding unless it has counted too many, which shows in a score of -0.
        if isCounted && elements.count > smallCountMax
            || event != .zrangestore && elements.contains(where: { $0.member.count > Members.shortBytesMax })
        {
            try set.makeLarge()
        }
        for (member, score) in elements { try set.set(member, to: score) }
        set.head.note(event)
    }
}
