import Glibc
import TorcRedis

/// SORT and SORT_RO. Texts are compared byte by byte: all nodes must agree, whatever their locale.
struct Sort {
    static let table: [String: Handler] = [
        "sort": { c throws(RedisFault) in try Sort(c, mayStore: true).run() },
        "sort_ro": { c throws(RedisFault) in try Sort(c, mayStore: false).run() },
    ]

    private let c: Context
    private var weight = SortPattern.element
    private var outputs: [SortPattern] = []
    private var keepsOrder = false
    private var isDescending = false
    private var comparesTexts = false
    private var limit = (skipped: 0, count: -1)
    /// The word that is the key to store at.
    private var target: Int?

    private init(_ c: Context, mayStore: Bool) throws(RedisFault) {
        self.c = c
        var index = 2
        while index < c.count {
            let (word, left) = (c[index], c.count - index - 1)
            if word.means("asc") || word.means("desc") {
                (isDescending, index) = (word.means("desc"), index + 1)
            } else if word.means("alpha") {
                (comparesTexts, index) = (true, index + 1)
            } else if word.means("limit"), left > 1 {
                (limit, index) = (try (c.integer(index + 1), c.integer(index + 2)), index + 3)
            } else if word.means("store"), mayStore, left > 0 {
                (target, index) = (index + 1, index + 2)
            } else if word.means("by"), left > 0 {
                if !c[index + 1].contains(UInt8(ascii: "*")) { keepsOrder = true }
                (weight, index) = (SortPattern(c[index + 1]), index + 2)
            } else if word.means("get"), left > 0 {
                outputs.append(SortPattern(c[index + 1]))
                index += 2
            } else {
                throw .syntax
            }
        }
        if outputs.isEmpty { outputs = [.element] }
        // A set has no order that would be worth storing, or that a script could rely on.
        if keepsOrder, target != nil || c.attempt == .only, try c.key(1).head?.kind == .set {
            (keepsOrder, comparesTexts, weight) = (false, true, .element)
        }
    }

    private func run() throws(RedisFault) {
        let elements = try keepsOrder ? elements() : sorted(elements())
        if target == nil { c.reply.array(elements.count * outputs.count) }
        var stored: [Bytes] = []
        for element in elements {
            for output in outputs {
                let value = try output.value(for: element, in: c)
                try c.spend(1 + (value?.count ?? 0) / 100)
                if target != nil {
                    stored.append(c.joined(value ?? .empty))
                } else if let value {
                    c.reply.bulk(value)
                } else {
                    c.reply.null()
                }
            }
        }
        guard let target else { return }
        c.reply.integer(stored.count)
        guard !stored.isEmpty else { return c.delete(try c.target(target)) }
        let list = List(newAt: try c.target(target), in: c)
        for value in stored { try list.push(value, at: .back) }
        list.head.note(.sortstore)
    }

    private func window(among count: Int) -> Range<Int> {
        (0..<count).dropFirst(max(0, limit.skipped)).prefix(limit.count < 0 ? count : limit.count)
    }

    /// Where their order is kept, only those within the limit are read.
    private func elements() throws(RedisFault) -> [Bytes] {
        func wanted(_ count: Int) -> Range<Int> { keepsOrder ? window(among: count) : 0..<count }
        let (key, isReversed) = (try c.key(1), keepsOrder && isDescending)
        var elements: [Bytes] = []
        if key.head?.kind == .set, let set = try MemberSet(at: key, in: c) {
            try set.tree.forEachItem(in: wanted(set.count)) { item throws(RedisFault) in
                elements.append(try set.members.name(of: item))
            }
        } else if key.head?.kind == .zset, let set = try SortedSet(at: key, in: c) {
            let ranks = wanted(try set.count)
            var cursor = try set.byScore.cursor(
                at: isReversed ? set.count - 1 - ranks.lowerBound : ranks.lowerBound, reversed: isReversed)
            for _ in ranks { elements.append(try set.member(of: cursor.take())) }
        } else if let list = try List(at: key, in: c), case let ranks = wanted(try list.count), !ranks.isEmpty {
            try list.walk(from: isReversed ? .back : .front, skipping: ranks.lowerBound) { item throws(RedisFault) in
                elements.append(try list.element(of: item))
                return elements.count < ranks.count
            }
        }
        return elements
    }

    /// Those within the limit.
    private func sorted(_ elements: [Bytes]) throws(RedisFault) -> [Bytes] {
        var rows = try elements.map { element throws(RedisFault) -> (element: Bytes, number: Double, text: Bytes) in
            try c.spend()
            let weight = try weight.value(for: element, in: c)
            return comparesTexts
                ? (element, weight == nil ? 0 : 1, weight ?? .empty) : (element, try number(weight ?? .empty), element)
        }
        try c.sort(&rows, steps: rows.reduce(1) { max($0, $1.text.count / 1_000) }) {
            let (left, right) = isDescending ? ($1, $0) : ($0, $1)
            return left.number == right.number ? left.text.order(to: right.text) < 0 : left.number < right.number
        }
        return rows[window(among: rows.count)].map(\.element)
    }

    private func number(_ text: Bytes) throws(RedisFault) -> Double {
        errno = 0
        guard let number = c.lenientDouble(text), errno != ERANGE else {
            throw RedisFault("ERR One or more scores can't be converted into double")
        }
        return number
    }
}
