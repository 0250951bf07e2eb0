import TorcEngine
import TorcModel
import TorcRedis

/// The expiries of fields. While any field has one, the head has `hasExpiringFields`, two more roots and the soonest time. This is on
/// disk: do not change it.
///
///     second tree   hash and field → the time in milliseconds, 8 bytes, the highest first
///     third tree    that time, then the field → nothing
///     8             the first time of the third tree (`CollectionHead.fieldExpiry`)
///
/// Invariants: both trees have the same fields, at least one, and all of them are in the first tree. The overflow of a long field
/// belongs to the second tree, and the third borrows it.
extension Hash {
    private static var timeBytes: Int { 8 }
    /// The leader's own removal stops after changes of this size.
    private static var sweptBytesMax: Int { 256 << 10 }

    var byField: Members { Members(tree: head.tree(1), order: .hashed) }
    private var byTime: Tree { head.tree(2) }
    @inline(__always) var hasExpiringFields: Bool { head.entry.bytes[0] & CollectionHead.expiringFieldsBit != 0 }

    // MARK: Reading

    @inline(__always) var hasExpiredFields: Bool { _slowPath(hasExpiringFields) && isSoonestDue }
    private var isSoonestDue: Bool { head.entry.fieldExpiry.map { $0 <= head.context.now } ?? false }

    /// It may have passed.
    func expiry(of field: Bytes) throws(RedisFault) -> Timestamp? {
        guard hasExpiringFields, case let place = try byField.find(field), place.isFound else { return nil }
        return Timestamp(milliseconds: try place.item.shortValue.leadingWord)
    }

    @inline(__always)
    func isExpired(_ field: Bytes) throws(RedisFault) -> Bool {
        guard hasExpiredFields, let time = try expiry(of: field) else { return false }
        return time <= head.context.now
    }

    private var expiredCount: Int {
        get throws(RedisFault) { try byTime.rank(of: key(head.context.now.milliseconds &+ 1, .empty)) }
    }

    /// Without the expired fields.
    @inline(__always) var liveCount: Int {
        get throws(RedisFault) { hasExpiredFields ? max(try count - expiredCount, 0) : try count }
    }

    /// The ranks of the expired fields in the first tree, ascending.
    func expiredRanks() throws(RedisFault) -> [Int] {
        guard hasExpiredFields else { return [] }
        var (ranks, cursor): ([Int], Cursor) = ([], try byTime.cursor())
        for _ in 0..<(try expiredCount) {
            let place: Place = try fields.find(byTime.key(of: cursor.take()).behind(Self.timeBytes))
            guard place.isFound else { throw .damaged }
            ranks.append(try place.rank)
        }
        return ranks.sorted()
    }

    /// Calls `body` with the name and the item of each field that has not expired.
    func forEachLiveField(_ body: (Bytes, Item) throws(RedisFault) -> Void) throws(RedisFault) {
        var (expired, cursor): (ArraySlice<Int>, Cursor) = (try expiredRanks()[...], try tree.cursor())
        for rank in 0..<(try count) {
            let item: Item = try cursor.take()
            if expired.first == rank { expired.removeFirst() } else { try body(fields.name(of: item), item) }
        }
    }

    // MARK: Changing

    /// - Precondition: the field exists, and the time is not 0.
    func setExpiry(_ time: Timestamp, of field: Bytes) throws(RedisFault) {
        if !hasExpiringFields { addTrees() }
        let (name, value): (Bytes, Bytes) = (byField.key(for: field), key(time.milliseconds, .empty))
        let place: Place = try byField.find(key: name)
        let overflow: Item.Overflow?
        if place.isFound {
            let old: UInt64 = try place.item.shortValue.leadingWord
            overflow = try place.item.keyOverflow
            try byField.tree.replaceValue(at: place, with: value)
            guard try byTime.remove(key: key(old, field)) else { throw .damaged }
        } else {
            overflow = try byField.tree.insert(name, value, at: place)
        }
        let timed: Bytes = key(time.milliseconds, field)
        try byTime.insert(timed, .empty, at: byTime.find(timed), borrowing: overflow)
        try updateSoonest()
    }

    /// - Returns: whether the field had an expiry.
    @inline(__always) @discardableResult
    func persist(_ field: Bytes) throws(RedisFault) -> Bool { _slowPath(hasExpiringFields) ? try removeExpiry(of: field) : false }

    private func removeExpiry(of field: Bytes) throws(RedisFault) -> Bool {
        let place: Place = try byField.find(field)
        guard place.isFound else { return false }
        guard try byTime.remove(key: key(place.item.shortValue.leadingWord, field)) else { throw .damaged }
        try byField.tree.remove(at: place)
        try updateSoonest()
        return true
    }

    /// Soonest first. The key goes with its last field.
    /// - Parameter countMax: nil for all.
    /// - Returns: how many were removed.
    @discardableResult
    func removeExpiredFields(countMax: Int? = nil) throws(RedisFault) -> Int {
        let context: Context = head.context
        var removed: Int = 0
        while hasExpiredFields {
            if let countMax, removed >= countMax || context.draft.changedBytes > Self.sweptBytesMax { break }
            let field: Bytes = context.joined(try byTime.key(of: byTime.item(at: 0)).behind(Self.timeBytes))
            guard try isExpired(field), try remove(field) else { throw .damaged }
            removed += 1
        }
        if removed > 0 { head.didRemove(.hexpired, leaving: try count) }
        return removed
    }

    // MARK: Bytes

    private func key(_ time: UInt64, _ field: Bytes) -> Bytes { head.context.joined(Self.timeBytes, of: time, field) }

    private func addTrees() {
        let added: Int = 2 * Node.emptySize + Self.timeBytes
        head.resize(at: head.entry.bytes.count, from: 0, to: added).initializeMemory(as: UInt8.self, repeating: 0, count: added)
        head.edit().storeBytes(of: head.entry.bytes[0] | CollectionHead.expiringFieldsBit, as: UInt8.self)
    }

    /// Without any expiry the hash becomes what it would be if it had never had one.
    private func updateSoonest() throws(RedisFault) {
        guard try byTime.count > 0 else {
            let first: UInt8 = head.entry.bytes[0] & ~CollectionHead.expiringFieldsBit
            return head.edit(count: head.rootsOffset + (try tree.root.size)).storeBytes(of: first, as: UInt8.self)
        }
        let soonest: UInt64 = try byTime.item(at: 0).keyStart.leadingWord
        let offset: Int = head.rootsOffset + (try tree.root.size + byField.tree.root.size + byTime.root.size)
        guard offset + Self.timeBytes == head.entry.bytes.count else { throw .damaged }
        head.edit().storeBytes(of: soonest.littleEndian, toByteOffset: offset, as: UInt64.self)
    }
}

extension Context {
    /// As `ProcedureRunner.removeExpiredFields`.
    package func removeExpiredFields(of entry: DraftEntry, countMax: Int) -> Int? {
        let start: Draft.Mark = draft.mark()
        if let count = try? Hash(storedAt: entry, in: self)?.removeExpiredFields(countMax: countMax) { return count }
        draft.undo(to: start)
        return nil
    }
}
