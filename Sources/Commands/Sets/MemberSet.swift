import TorcEngine
import TorcRedis

/// A set. Its one field is its `Members.Order`, which only ever goes up: few integers, few short names, any.
struct MemberSet {
    static var numericCountMax: Int { 512 }
    private static var insertedCountMax: Int { 128 }

    let head: Head

    @inline(__always)
    init?(at entry: DraftEntry, in context: Context) throws(RedisFault) {
        guard let head = try Head(.set, fieldBytes: 1, at: entry, in: context) else { return nil }
        self.head = head
    }

    init(orNewAt entry: DraftEntry, in context: Context) throws(RedisFault) {
        if let found = try Self(at: entry, in: context) { self = found } else { self.init(newAt: entry, in: context) }
    }

    init(newAt entry: DraftEntry, in context: Context) { head = Head(new: .set, fieldBytes: 1, roots: 1, at: entry, in: context) }

    @inline(__always) var tree: Tree { head.tree(0) }
    @inline(__always) var members: Members { Members(tree: tree, order: Members.Order(rawValue: head.fields[0]) ?? .hashed) }
    var count: Int { get throws(RedisFault) { try tree.count } }

    func contains(_ member: Bytes) throws(RedisFault) -> Bool { try members.find(member).isFound }

    @inline(__always)
    func forEach(_ body: (Bytes) throws(RedisFault) -> Void) throws(RedisFault) {
        var cursor = try tree.cursor()
        while let item = try cursor.next() { try body(members.name(of: item)) }
    }

    /// - Returns: whether it is new.
    @discardableResult
    func add(_ member: Bytes) throws(RedisFault) -> Bool {
        let members = members
        let key = members.key(for: member)
        let place = try members.find(key: key)
        guard !place.isFound else { return false }
        if members.order != .hashed, case let order = try order(with: member), order != members.order {
            try reorder(to: order)
            return try add(member)
        }
        try tree.insert(key, .empty, at: place)
        return true
    }

    /// As `SortedSet.prepare`.
    @inline(__always)
    func prepare(forCount count: Int, startingWith first: Bytes) throws(RedisFault) {
        guard count > Self.insertedCountMax, members.order != .hashed else { return }
        if members.order == .numeric, count <= Self.numericCountMax, try self.count > 0 || first.integer != nil { return }
        try head.context.quietly { () throws(RedisFault) in try reorder(to: .hashed) }
    }

    private func reorder(to order: Members.Order) throws(RedisFault) {
        try members.reorder(to: order)
        head.editFields()[0] = order.rawValue
        head.setLarge()
    }

    private func order(with member: Bytes) throws(RedisFault) -> Members.Order {
        let count = try count
        if members.order == .numeric, member.integer != nil, count < Self.numericCountMax { return .numeric }
        return count < Self.insertedCountMax && member.count <= Members.shortBytesMax ? .inserted : .hashed
    }
}
