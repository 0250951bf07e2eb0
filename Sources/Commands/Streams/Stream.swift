import TorcEngine
import TorcRedis

/// Messages in the order of their ids, and the groups that read them: four trees in one head (docs/design/collections.md).
/// Fields, keys and values are on disk: do not change them.
///
/// Invariants:
/// - No message is above `lastID`.
/// - Each group and consumer has a number above 0 that the stream never gives again.
/// - What is in `pending` for a group is in `owned` for exactly one of its consumers, the one that it names, and nothing else is there.
struct Stream {
    private static var fieldBytes: Int { 48 }

    let head: Head

    /// At the key that this word is.
    init?(_ index: Int, in context: Context) throws(RedisFault) { try self.init(at: context.key(index), in: context) }

    init?(at entry: DraftEntry, in context: Context) throws(RedisFault) {
        guard let head = try Head(.stream, fieldBytes: Self.fieldBytes, at: entry, in: context) else { return nil }
        self.head = head
    }

    init(newAt entry: DraftEntry, in context: Context) {
        head = Head(new: .stream, fieldBytes: Self.fieldBytes, roots: 4, at: entry, in: context)
    }

    var context: Context { head.context }

    /// id → `MessageBody`
    var messages: Tree { head.tree(0) }
    /// 0, name → `ConsumerGroup`; group, name → `Consumer`; consumer → its name
    var names: Tree { head.tree(1) }
    /// group, id → `Delivery`
    var pending: Tree { head.tree(2) }
    /// consumer, id → nothing
    var owned: Tree { head.tree(3) }

    var lastID: StreamID {
        get { StreamID(head[field: 0], head[field: 1]) }
        nonmutating set { (head[field: 0], head[field: 1]) = (newValue.milliseconds, newValue.sequence) }
    }

    /// By XDEL; trimming leaves no hole.
    var highestDeletedID: StreamID {
        get { StreamID(head[field: 2], head[field: 3]) }
        nonmutating set { (head[field: 2], head[field: 3]) = (newValue.milliseconds, newValue.sequence) }
    }

    /// Messages that it ever had. XSETID may make it any number, so arithmetic on it wraps.
    var added: Int {
        get { Int(truncatingIfNeeded: head[field: 4]) }
        nonmutating set { head[field: 4] = UInt64(truncatingIfNeeded: newValue) }
    }

    func drawNumber() -> UInt64 {
        head[field: 5] &+= 1
        return head[field: 5]
    }

    // MARK: Messages

    var count: Int { get throws(RedisFault) { try messages.count } }
    var firstID: StreamID { get throws(RedisFault) { try count == 0 ? .zero : id(at: 0) } }

    func id(at rank: Int) throws(RedisFault) -> StreamID { StreamID(key: try messages.item(at: rank).keyStart) }

    func message(_ id: StreamID) throws(RedisFault) -> Item? {
        let place = try messages.find(context.key(of: id))
        return place.isFound ? try place.item : nil
    }

    /// - Returns: whether the message was there. It stays pending for the groups that have not acknowledged it.
    func delete(_ id: StreamID) throws(RedisFault) -> Bool {
        guard try messages.remove(key: context.key(of: id)) else { return false }
        highestDeletedID = max(highestDeletedID, id)
        return true
    }

    func ranks(from first: StreamID, through last: StreamID = .max) throws(RedisFault) -> Range<Int> {
        let start = try count(below: first)
        return start..<max(start, try count(below: last.next))
    }

    func ranks(after id: StreamID) throws(RedisFault) -> Range<Int> {
        guard let next = id.next else { return 0..<0 }
        return try ranks(from: next)
    }

    /// - Parameter id: nil: above all.
    func count(below id: StreamID?) throws(RedisFault) -> Int {
        guard let id, id <= lastID else { return try count }
        return id == .zero ? 0 : try messages.rank(of: context.key(of: id))
    }

    func reply(message item: Item) throws(RedisFault) {
        context.reply.array(2)
        context.reply(id: StreamID(key: item.keyStart))
        try MessageBody.reply(messages.value(of: item), in: context)
    }

    func reply(messages ranks: Range<Int>) throws(RedisFault) {
        context.reply.array(ranks.count)
        try messages.forEachItem(in: ranks) { item throws(RedisFault) in try reply(message: item) }
    }

    /// As the end of a reply.
    func replyInPieces(messages ranks: Range<Int>, reversed: Bool = false) throws(RedisFault) {
        context.reply.array(ranks.count)
        try context.replyInPieces(ranks, of: messages, reversed: reversed) { item throws(RedisFault) in try reply(message: item) }
    }

    // MARK: How far a group is

    func mayHaveHoles(from id: StreamID) throws(RedisFault) -> Bool {
        guard highestDeletedID != .zero, id <= highestDeletedID, try count > 0 else { return false }
        return try firstID <= highestDeletedID
    }

    /// Nil where Redis cannot tell: it knows no ranks, and XINFO is to say what it says.
    func added(through id: StreamID) throws(RedisFault) -> Int? {
        guard added != 0 else { return 0 }
        guard id <= lastID else { return nil }
        guard id < lastID, try count > 0 else { return added }
        let first = try firstID
        guard highestDeletedID < first, id <= first else { return nil }
        return try added &- count &+ (id == first ? 1 : 0)
    }
}
