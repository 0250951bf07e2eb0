import TorcBase
import TorcEngine
import TorcModel
import TorcRDB
import TorcRedis

/// Stores an `RDBValue` under a key.
extension Context {
    /// - Precondition: the key does not exist.
    /// - Throws: also if the value has a duplicate member, field or name.
    package func create(_ value: RDBValue, at entry: DraftEntry) throws(RedisFault) {
        switch value {
        case .string(let bytes): try create(string: bytes, at: entry)
        case .list(let elements): try elements.withView { view throws(RedisFault) in try create(list: view, at: entry) }
        case .set(let members): try members.withView { view throws(RedisFault) in try create(set: view, at: entry) }
        case .hash(let pairs): try pairs.withView { view throws(RedisFault) in try create(hash: view, at: entry) }
        case .expiringHash(let pairs, let expiries):
            try pairs.withView { view throws(RedisFault) in try create(hash: view, expiries: expiries, at: entry) }
        case .sortedSet(let members, let scores):
            try members.withView { view throws(RedisFault) in try create(sortedSet: view, scores: scores, at: entry) }
        case .stream(let stream): try Stream(newAt: entry, in: self).fill(from: stream)
        }
    }

    private func create(string: [UInt8], at entry: DraftEntry) throws(RedisFault) {
        try admit(stringOf: string.count)
        if string.count >= Limits.largeValueBytes {
            draft.put(Content(digesting: string), expiry: nil, at: entry)
            draft.note(.new, of: entry)
        } else {
            string.withUnsafeBytes { setString(entry, to: $0) }
        }
        try spend(bytes: string.count)
    }

    private func create(list elements: RDBStrings.View, at entry: DraftEntry) throws(RedisFault) {
        let list: List = List(newAt: entry, in: self)
        for element in elements {
            try spend(4)
            try list.push(element, at: .back)
        }
    }

    private func create(set members: RDBStrings.View, at entry: DraftEntry) throws(RedisFault) {
        let set: MemberSet = MemberSet(newAt: entry, in: self)
        for member in members {
            try spend(4)
            guard try set.add(member) else { throw .duplicate("set member") }
        }
    }

    /// A field whose time has passed is stored too. No command sees it, and the leader removes it.
    private func create(hash pairs: RDBStrings.View, expiries: [UInt64] = [], at entry: DraftEntry) throws(RedisFault) {
        let hash: Hash = Hash(newAt: entry, in: self)
        for index in stride(from: 0, to: pairs.count, by: 2) {
            try spend(4)
            guard try hash.set(pairs[index], to: pairs[index + 1]) else { throw .duplicate("hash field") }
        }
        for (index, expiry) in expiries.enumerated() where expiry != 0 {
            try hash.setExpiry(Timestamp(milliseconds: expiry), of: pairs[2 * index])
        }
    }

    private func create(sortedSet members: RDBStrings.View, scores: [Double], at entry: DraftEntry) throws(RedisFault) {
        let set: SortedSet = SortedSet(newAt: entry, in: self)
        // Only the large form keeps a score of -0, so a set that will be large starts that way.
        if members.count > SortedSet.smallCountMax || members.contains(where: { $0.count > Members.shortBytesMax }) {
            try set.makeLarge()
        }
        for (member, score) in zip(members, scores) {
            try spend(8)
            let found: SortedSet.Finding = try set.find(member)
            guard found.score == nil else { throw .duplicate("sorted set member") }
            try set.set(found, to: score)
        }
    }
}
