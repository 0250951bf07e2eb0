import TorcEngine
import TorcRedis

/// Finds the Redis commands that turn one state of a collection into a later one with the same id. It compares only the leaves that
/// have changed, so its work depends little on the collection's size.
///
/// Invariant: a leaf that has not changed has the same items in both states. If it is not in both, there is no delta.
package struct CollectionDelta {
    package typealias State = (context: Context, entry: DraftEntry)
    /// The arguments of a command.
    package typealias Request = [[UInt8]]

    let hasStreamCounters: Bool
    private let key: [UInt8]
    private let marker: [UInt8]
    private let isChanged: (Int) -> Bool

    /// - Parameter marker: an element that no list has.
    /// - Parameter isChanged: whether the page with that number was written between the two states.
    package init(of key: [UInt8], hasStreamCounters: Bool, marker: [UInt8], isChanged: @escaping (Int) -> Bool) {
        (self.key, self.hasStreamCounters, self.marker, self.isChanged) = (key, hasStreamCounters, marker, isChanged)
    }

    /// - Throws: if no commands can do it.
    package func commands(from old: State, to new: State) throws(RedisFault) -> [Request] {
        func both<Value>(_ open: (DraftEntry, Context) throws(RedisFault) -> Value?) throws(RedisFault) -> (Value, Value) {
            guard let first = try open(old.entry, old.context), let second = try open(new.entry, new.context) else {
                throw .damaged
            }
            return (first, second)
        }
        switch new.entry.head?.kind {
        case .list: return try commands(both(List.init(at:in:)))
        case .set: return try commands(both(MemberSet.init(at:in:)))
        case .hash: return try commands(both(Hash.init(storedAt:in:)))
        case .zset: return try commands(both(SortedSet.init(at:in:)))
        case .stream: return try commands(both(Stream.init(at:in:)))
        case .string where old.entry.stringCount <= new.entry.stringCount: return try commands(forString: new)
        case .string, nil: throw .noDelta
        }
    }

    func request(_ name: String, _ arguments: [UInt8]...) -> Request {
        name.split(separator: " ").map(word) + [key] + arguments
    }

    func word(_ value: some LosslessStringConvertible) -> [UInt8] { Array(String(value).utf8) }

    /// What the changed leaves of a keyed tree have lost, and what they have gained or changed, in the tree's order.
    func compare<Name: Hashable, Value: Equatable>(
        _ old: Tree, _ new: Tree, read: (Item, _ isNew: Bool) throws(RedisFault) -> (Name, Value)
    ) throws(RedisFault) -> (removed: [Name], set: [(name: Name, value: Value)]) {
        let (before, after): (TreeChanges, TreeChanges) = try (
            TreeChanges(old, isChanged: isChanged), TreeChanges(new, isChanged: isChanged)
        )
        guard before.kept == after.kept else { throw .noDelta }
        var (left, set): ([Name: Value], [(name: Name, value: Value)]) = ([:], [])
        for item in before.items {
            let (name, value): (Name, Value) = try read(item, false)
            left[name] = value
        }
        for item in after.items {
            let (name, value): (Name, Value) = try read(item, true)
            if left.removeValue(forKey: name) != value { set.append((name, value)) }
        }
        return (Array(left.keys), set)
    }

    private func commands(_ sets: (old: MemberSet, new: MemberSet)) throws(RedisFault) -> [Request] {
        let (removed, added): ([[UInt8]], [(name: [UInt8], value: Bool)]) = try compare(sets.old.tree, sets.new.tree) {
            item, isNew throws(RedisFault) in (Array(try (isNew ? sets.new : sets.old).members.name(of: item)), true)
        }
        return added.map { request("SADD", $0.name) } + removed.map { request("SREM", $0) }
    }

    private func commands(_ sets: (old: SortedSet, new: SortedSet)) throws(RedisFault) -> [Request] {
        let (removed, set): ([[UInt8]], [(name: [UInt8], value: Double)]) = try compare(sets.old.byScore, sets.new.byScore) {
            item, isNew throws(RedisFault) in
            (Array(try (isNew ? sets.new : sets.old).member(of: item)), sets.new.score(of: item))
        }
        return set.map { request("ZADD", word($0.value), $0.name) } + removed.map { request("ZREM", $0) }
    }

    /// A field whose TTL has changed is written again, since the server may have removed it by its own clock.
    private func commands(_ hashes: (old: Hash, new: Hash)) throws(RedisFault) -> [Request] {
        let (old, new): (Hash, Hash) = hashes
        guard old.hasExpiringFields == new.hasExpiringFields else { throw .noDelta }
        func changes(_ old: Members, _ new: Members) throws(RedisFault) -> (removed: [[UInt8]], set: [[UInt8]]) {
            let (removed, set): ([[UInt8]], [(name: [UInt8], value: [UInt8])]) = try compare(old.tree, new.tree) {
                item, isNew throws(RedisFault) in
                let fields: Members = isNew ? new : old
                return (Array(try fields.name(of: item)), Array(try fields.tree.value(of: item)))
            }
            return (removed, set.map(\.name))
        }
        var (removed, fields): ([[UInt8]], [[UInt8]]) = try changes(old.fields, new.fields)
        if new.hasExpiringFields, case let times = try changes(old.byField, new.byField) { fields += times.removed + times.set }
        var (requests, seen): ([Request], Set<[UInt8]>) = ([], Set(removed))
        for field in fields where seen.insert(field).inserted {
            let name: Bytes = field.withUnsafeBytes { new.head.context.joined($0) }
            requests.append(request("HSET", field, Array(try new.tree.value(of: new.fields.find(name).item))))
            guard let time = try new.expiry(of: name) else { continue }
            requests.append(request("HPEXPIREAT", word(time.milliseconds), word("FIELDS"), word(1), field))
        }
        return requests + removed.map { request("HDEL", $0) }
    }

    private func commands(forString new: State) throws(RedisFault) -> [Request] {
        var requests: [Request] = []
        let count: Int = new.entry.stringCount
        for start in stride(from: 0, to: count, by: PagedString.pageBytes) where isChanged(start / PagedString.pageBytes) {
            let page: [UInt8] = try new.context.copy(of: new.entry, in: start..<min(count, start + PagedString.pageBytes))
            requests.append(request("SETRANGE", word(start), page))
        }
        return requests
    }

    // MARK: Lists

    /// Each run between unchanged leaves is replaced, from the back to the front, so that the indices before it stay valid.
    private func commands(_ lists: (old: List, new: List)) throws(RedisFault) -> [Request] {
        func read(_ list: List) throws(RedisFault) -> (kept: [TreeChanges.Leaf], runs: [[[UInt8]]]) {
            let changes: TreeChanges = try TreeChanges(
                list.head.tree(0), list.head.tree(1), list.head.tree(2), isChanged: isChanged)
            let runs: [[[UInt8]]] = try changes.runs.map { run throws(RedisFault) in
                try run.map { item throws(RedisFault) in Array(try list.head.tree(0).value(of: item)) }
            }
            return (changes.kept, runs)
        }
        let (kept, oldRuns): ([TreeChanges.Leaf], [[[UInt8]]]) = try read(lists.old)
        guard case (kept, let newRuns) = try read(lists.new), !kept.isEmpty else { throw .noDelta }
        var (requests, start): ([Request], Int) = ([], try lists.old.count)
        for index in oldRuns.indices.reversed() {
            let (old, new): ([[UInt8]], [[UInt8]]) = (oldRuns[index], newRuns[index])
            start -= old.count + (index < kept.count ? kept[index].count : 0)
            if index == kept.count {
                let same: Int = zip(old, new).prefix { $0 == $1 }.count
                if same < old.count { requests.append(request("LTRIM", word(0), word(start + same - 1))) }
                requests += new.dropFirst(same).map { request("RPUSH", $0) }
            } else if index == 0 {
                let same: Int = zip(old.reversed(), new.reversed()).prefix { $0 == $1 }.count
                if same < old.count { requests.append(request("LTRIM", word(old.count - same), word(-1))) }
                requests += new.dropLast(same).reversed().map { request("LPUSH", $0) }
            } else {
                requests += try replace(old, by: new, at: start)
            }
        }
        return requests
    }

    /// Redis inserts and removes by value, so the old elements are first overwritten with the marker.
    private func replace(_ old: [[UInt8]], by new: [[UInt8]], at start: Int) throws(RedisFault) -> [Request] {
        guard old.count != new.count else {
            return old.indices.filter { old[$0] != new[$0] }.map { request("LSET", word(start + $0), new[$0]) }
        }
        guard !old.isEmpty else { throw .noDelta }
        let front: Int = zip(old.dropLast(), new).prefix { $0 == $1 }.count
        let back: Int = zip(old.dropFirst(front + 1).reversed(), new.dropFirst(front).reversed()).prefix { $0 == $1 }.count
        let gone: Range<Int> = front..<old.count - back
        return gone.map { request("LSET", word(start + $0), marker) }
            + new[front..<new.count - back].map { request("LINSERT", word("BEFORE"), marker, $0) }
            + [request("LREM", word(gone.count), marker)]
    }
}

extension RedisFault {
    static var noDelta: RedisFault { RedisFault("ERR no commands repeat this change") }
}
