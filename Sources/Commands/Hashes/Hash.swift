import TorcEngine
import TorcRedis

/// Fields with values: in the order of their coming as long as Redis would keep that, then by hash for good.
///
/// Invariant: no command sees an expired field. One that reads skips such fields, and one that writes removes them first.
struct Hash {
    private static var smallCountMax: Int { 512 }

    let head: Head

    /// With its expired fields.
    @inline(__always)
    init?(storedAt entry: DraftEntry, in context: Context) throws(RedisFault) {
        guard let head = try Head(.hash, at: entry, in: context) else { return nil }
        self.head = head
    }

    /// For a command that reads. Nil also if all fields have expired.
    @inline(__always)
    init?(at entry: DraftEntry, in context: Context) throws(RedisFault) {
        try self.init(storedAt: entry, in: context)
        if hasExpiredFields, try liveCount == 0 { return nil }
    }

    /// For a command that writes. It removes the expired fields, and the key if no other is left.
    @inline(__always)
    init?(toChangeAt entry: DraftEntry, in context: Context) throws(RedisFault) {
        try self.init(storedAt: entry, in: context)
        guard hasExpiredFields else { return }
        try removeExpiredFields()
        guard entry.isThere else { return nil }
    }

    init(orNewAt entry: DraftEntry, in context: Context) throws(RedisFault) {
        if let found = try Self(toChangeAt: entry, in: context) { self = found } else { self.init(newAt: entry, in: context) }
    }

    init(newAt entry: DraftEntry, in context: Context) { head = Head(new: .hash, roots: 1, at: entry, in: context) }

    @inline(__always) var tree: Tree { head.tree(0) }
    @inline(__always) var fields: Members { Members(tree: tree, order: head.isLarge ? .hashed : .inserted) }
    /// With the expired fields.
    var count: Int { get throws(RedisFault) { try tree.count } }

    /// An expired field is not found.
    @inline(__always)
    func find(_ field: Bytes) throws(RedisFault) -> Place {
        var place: Place = try fields.find(field)
        if place.isFound, try isExpired(field) { place.isFound = false }
        return place
    }

    func value(of field: Bytes) throws(RedisFault) -> Bytes? {
        let place = try find(field)
        return place.isFound ? try tree.value(of: place.item) : nil
    }

    /// - Returns: whether it was there.
    @inline(__always) @discardableResult
    func remove(_ field: Bytes) throws(RedisFault) -> Bool {
        guard try fields.remove(field) else { return false }
        try persist(field)
        return true
    }

    /// The field keeps its expiry.
    /// - Returns: whether the field is new.
    @discardableResult
    func set(_ field: Bytes, to value: Bytes) throws(RedisFault) -> Bool {
        try prepare(forLength: max(field.count, value.count))
        let key = fields.key(for: field)
        let place = try fields.find(key: key)
        if place.isFound {
            try tree.replaceValue(at: place, with: value)
        } else {
            try tree.insert(key, value, at: place)
            if !head.isLarge, try count > Self.smallCountMax { try makeLarge() }
        }
        return !place.isFound
    }

    /// For a field or value that is to come.
    @inline(__always)
    func prepare(forLength length: Int) throws(RedisFault) {
        if length > Members.shortBytesMax, !head.isLarge { try makeLarge() }
    }

    /// As `SortedSet.prepare`.
    @inline(__always)
    func prepare(forCount count: Int) throws(RedisFault) {
        if count > Self.smallCountMax, !head.isLarge { try makeLarge() }
    }

    private func makeLarge() throws(RedisFault) {
        try fields.reorder(to: .hashed)
        head.setLarge()
    }
}
