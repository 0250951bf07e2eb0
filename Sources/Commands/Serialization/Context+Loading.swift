import TorcEngine
import TorcRDB
import TorcRedis

/// Copies what a key holds into an `RDBValue`.
extension Context {
    /// - Precondition: the key exists.
    package func load(_ entry: DraftEntry) throws(RedisFault) -> RDBValue {
        guard entry.kind == .collection else { return .string(Array(entry.bytes)) }
        let value: RDBValue? =
            switch entry.head?.kind {
            case .list: try List(at: entry, in: self).map(load(list:))
            case .set: try MemberSet(at: entry, in: self).map(load(set:))
            case .hash: try Hash(storedAt: entry, in: self).map(load(hash:))
            case .zset: try SortedSet(at: entry, in: self).map(load(sortedSet:))
            case .stream: try Stream(at: entry, in: self).map { stream throws(RedisFault) in .stream(try stream.load()) }
            case .string: .string(try copy(of: entry, in: 0..<entry.stringCount))
            case nil: nil
            }
        guard let value else { throw .damaged }
        return value
    }

    private func load(list: List) throws(RedisFault) -> RDBValue {
        var elements: RDBStrings = RDBStrings()
        try list.forEach { elements.append($0) }
        return .list(elements)
    }

    private func load(set: MemberSet) throws(RedisFault) -> RDBValue {
        var members: RDBStrings = RDBStrings()
        try set.forEach { members.append($0) }
        return .set(members)
    }

    private func load(hash: Hash) throws(RedisFault) -> RDBValue {
        var (pairs, expiries): (RDBStrings, [UInt64]) = (RDBStrings(), [])
        let hasExpiries: Bool = hash.head.entry.fieldExpiry != nil
        var cursor: Cursor = try hash.tree.cursor()
        while let item = try cursor.next() {
            let field: Bytes = try hash.fields.name(of: item)
            pairs.append(field)
            pairs.append(try hash.tree.value(of: item))
            if hasExpiries { expiries.append(try hash.expiry(of: field)?.milliseconds ?? 0) }
        }
        return hasExpiries ? .expiringHash(pairs, expiries: expiries) : .hash(pairs)
    }

    private func load(sortedSet: SortedSet) throws(RedisFault) -> RDBValue {
        var (members, scores): (RDBStrings, [Double]) = (RDBStrings(), [])
        try sortedSet.forEach(in: 0..<sortedSet.count) { member, score in
            members.append(member)
            scores.append(score)
        }
        return .sortedSet(members: members, scores: scores)
    }
}
