import TorcAdmin
import TorcModel
import TorcRequests

/// A shard as a procedure sees it: what is committed, under the writes that are pending, under what the procedure has done so far.
package protocol SlotView: AnyObject {
    var draft: Draft { get }
    func draw() -> UInt64
    /// True for a read at `one`: the view shows committed writes only, and cannot keep a collection for later pieces.
    var isOfCopy: Bool { get }
    /// Lets a large reply go unlogged: a request that comes again then hears only that it took effect.
    func allowUnloggedReply()
    /// Whether others have waited so long for this node that what can be put off is to be.
    var isTurnLong: Bool { get }
    /// The procedure has used up its share of the turn and is given up. It is to be run again, in slices.
    func noteOverrun()
    /// Call this when a command finds a malformed collection. It verifies the checksums of the records read so far. If one fails,
    /// the copy is repaired and the procedure runs again.
    func verifyReadEntries()

    /// The procedure is about to use another database, which the draft's shard has.
    /// - Returns: false if a long command holds it. The procedure must then be given up, and its request waits.
    func enter(_ database: Database) -> Bool

    /// The slot's next names with a prefix, in order. The work grows with `countMax`, not with the slot. A prefix of the sharded
    /// database 0 finds only its keys.
    /// - Parameter after: nil to start at the first name.
    func names(withPrefix prefix: [UInt8], in slot: Slot, after: [UInt8]?, countMax: Int) -> NamePage
    /// In a shard of several slots: the lowest from that index on that may have keys of the sharded database 0 with a prefix.
    func slotWithKeys(from start: Int, withPrefix prefix: [UInt8]) -> Slot?
    /// Remembers where a SCAN stopped, for cursors inside and outside of procedures.
    /// - Returns: nil if the name's mark already stands for another name.
    func mark(of name: [UInt8], in slot: Slot) -> KeyMark?
    /// The name at which a SCAN stopped, or nil if this node does not remember it.
    func resume(at mark: KeyMark, in slot: Slot, withPrefix prefix: [UInt8]) -> [UInt8]?
    /// The shard's databases that may have keys.
    func occupiedDatabases() -> Set<Database>
    func keyCount(of database: Database) -> Int
    func randomName(of database: Database) -> [UInt8]?

    /// Whether no node lacks room.
    var hasRoom: Bool { get }
    /// Why a member has no room for that; nil: all have.
    func shortage(for write: Write) -> String?
    /// Copies the pages of a collection.
    /// - Returns: the head of the copy, or nil if the collection is too large.
    func duplicate(_ head: Content, from source: Slot, to target: Slot) -> Content?
    /// Nothing of what was written since has happened.
    func undo(to mark: Draft.Mark)

    /// Why the database takes no more data, if it is over its `maxmemory` and nothing can be evicted. `hasRoom` is false then.
    func memoryRefusal(in database: Database) -> String?
    func evictionPolicy(of database: Database) -> EvictionPolicy
    /// Records that a command has used the key, or is about to overwrite it unread.
    func noteAccess(to entry: DraftEntry)
    /// The same for TOUCH, which counts even in a database whose accesses are not tracked.
    func touch(_ entry: DraftEntry)
    /// Counts a read's keys for the hit rate of its database.
    func noteLookups(_ count: Int, misses: Int, in database: Database)
    func use(of entry: DraftEntry) -> KeyUse

    /// How many wait in a line; nil: nobody waits in the shard.
    var waiters: ((Wait.Line) -> Int)? { get }
    /// Nil if no client is blocked, or this view cannot wait for them.
    var awaitedKeys: (any AwaitedKeys)? { get }
    /// Keeps a collection as it is now, for the later pieces of a reply.
    /// - Returns: under which number.
    func keep(_ head: DraftEntry) -> UInt64
}

extension SlotView {
    package var awaitedKeys: (any AwaitedKeys)? { nil }
}
