import TorcBase
import TorcEngine
import TorcModel
import TorcProtocol
import TorcRedis
import TorcRequests

package typealias Bytes = UnsafeRawBufferPointer

/// Carries a command out. Its number of words fits its page. Where it throws, all that it has changed and replied is taken back.
package typealias Handler = @Sendable (Context) throws(RedisFault) -> Void

/// What a command works with at a slot's primary: its words, the slot, its reply. One is used for command after command.
package final class Context {
    package enum Attempt {
        /// In a transaction or script, where nothing waits.
        case only
        case first
        /// It has waited: a key of another type counts as none, and it is its turn.
        case again
    }

    /// All that a procedure has read and written, with what is kept to take it back.
    private static let draftBytesMax: Int = 2 << 30
    package static let bytesAtOnceMax: Int = 512 << 10

    package let draft: Draft
    /// Nil while a procedure is probed for its slot.
    let view: (any SlotView)?
    /// False if a member of the slot may be short of disk or memory.
    package var hasRoom: Bool = true
    package var database = Database.zero
    package var words = UnsafeBufferPointer<Bytes>(start: nil, count: 0)
    /// The command, if some of its arguments have memory of their own, which values can share.
    package var largeArguments: RESPCommand?
    package var reply = RESPWriter(.two)
    /// Set by a command whose reply is the string that it replaced.
    package var repliesWithOldString: Bool = false
    /// Keys that were looked up, and how many of them were missing.
    package var lookups: (all: UInt32, misses: UInt32) = (0, 0)
    package var random: Random = Random(seed: 0)

    package var attempt = Attempt.only
    /// How many wait in a line; nil: nobody waits in any.
    package var waiters: ((Wait.Line) -> Int)?
    /// Set by a command in the place of a reply. Where its time runs out the reply is a null array.
    package var wait: Wait?

    package var pieces = Pieces()

    /// Whether the procedure has used up its time.
    package var isLate: () -> Bool = { false }
    /// Gives the procedure up if it runs on the node's loop, so that it is run in slices; returns whether it did.
    package var leaveLoop: () -> Bool = { false }
    /// Gives the procedure up, since it names a key of another slot. Its coordinator then runs it as a cross-slot transaction.
    package var leaveSlot: () -> Void = {}
    /// Gives the procedure up, since a long command holds a database that it needs. It runs again when that has ended.
    package var yield: () -> Void = {}
    /// Steps between two looks at the clock.
    package var stepsPerLook: Int = 1_024 { didSet { stepsLeft = stepsPerLook } }
    private(set) var stepsLeft: Int = 1_024

    package init(on draft: Draft, of view: (any SlotView)? = nil) {
        self.draft = draft
        self.view = view
    }

    var now: Timestamp { draft.now }
    /// Of its words, its name included.
    package var count: Int { words.count }
    package subscript(index: Int) -> Bytes { words[index] }

    /// What is under the key that this word is.
    package func key(_ index: Int) throws(RedisFault) -> DraftEntry { try key(words[index]) }

    func key(_ key: Bytes, needsValue: Bool = true) throws(RedisFault) -> DraftEntry {
        let entry: DraftEntry = try peek(key, needsValue: needsValue)
        if draft.notesAccesses { view?.noteAccess(to: entry) }
        return entry
    }

    /// A key that the command replaces or leaves alone, depending at most on whether it exists.
    func target(_ index: Int) throws(RedisFault) -> DraftEntry { try key(words[index], needsValue: false) }

    /// As `key`, but it does not count as a use of the key for eviction.
    func peek(_ key: Bytes, needsValue: Bool = true) throws(RedisFault) -> DraftEntry {
        let entry: DraftEntry = try needsValue ? entry(of: key, in: database) : entryIgnoringValue(of: key, in: database)
        lookups.all &+= 1
        if !entry.isThere { lookups.misses &+= 1 }
        return entry
    }

    /// A key that is about to be overwritten, whatever it holds. The slot is asked for it only if keyspace events need that.
    func keyToReplace(_ index: Int) throws(RedisFault) -> DraftEntry {
        let key: Bytes = words[index]
        let entry: DraftEntry =
            try draft.events == nil ? entry(of: key, in: database, isRead: false) : entryIgnoringValue(of: key, in: database)
        if draft.notesAccesses { view?.noteAccess(to: entry) }
        return entry
    }

    /// Only `isThere` and `head` may be asked of the entry, since a cross-slot transaction fetches no long string for it.
    func entryIgnoringValue(of key: Bytes, in database: Database) throws(RedisFault) -> DraftEntry {
        guard draft.scope == .allSlots, let view = view as? CrossSlotView else { return try entry(of: key, in: database) }
        let entry: DraftEntry = try entry(of: key, in: database, isRead: false)
        view.loadUnlessLong(entry)
        return entry
    }

    /// - Precondition: the procedure has entered the database.
    @inline(__always)
    func entry(of key: Bytes, in database: Database, isRead: Bool = true) throws(RedisFault) -> DraftEntry {
        if key.count > Limits.formerKeyBytesMax { try admit(longKey: key) }
        guard database != .zero else {
            var slot: Slot = Slot(key: key)
            if !draft.holds(slot) {
                try admit(keyOfOtherSlot: key)
                slot = draft.slot
            }
            return isRead ? draft.entry(key, in: slot) : draft.unread(key, in: slot)
        }
        let slot: Slot = draft.spansRing ? database.slot ?? draft.slot : draft.slot
        return withUnsafeTemporaryAllocation(byteCount: Space.prefixBytes + key.count, alignment: 1) { name in
            Space.database.writeName(of: key, in: slot, to: name)
            return isRead ? draft.entry(Bytes(name), in: slot) : draft.unread(Bytes(name), in: slot)
        }
    }

    @inline(never)
    private func admit(keyOfOtherSlot key: Bytes) throws(RedisFault) {
        if draft.scope == .slot { leaveSlot() }
        // A key may look like the name of a page or a lock, which only its own slot can tell apart.
        guard draft.scope != .slot, Space(of: key, in: draft.slot) == nil else { throw .crossSlot }
    }

    /// False for a key that the trial of a blocked command leaves to its own slot.
    func sees(_ key: Bytes) -> Bool { draft.scope != .slotAmongOthers || draft.holds(Slot(key: key)) }

    /// The command's name in lower case, for errors.
    var name: String { String(decoding: words[0], as: UTF8.self).lowercased() }

    /// A random number from 0 up to `bound`.
    package func draw(below bound: Int) -> Int { Int(random.next().multipliedFullWidth(by: UInt64(bound)).high) }

    /// For every loop whose length a client decides. A step is some hundred instructions, or a hundred bytes copied.
    /// - Throws: where the command has taken too much time or memory.
    @inline(__always)
    func spend(_ steps: Int = 1) throws(RedisFault) {
        stepsLeft -= steps
        if stepsLeft < 0 { try checkBounds() }
    }

    /// For a command that has copied or scanned so many bytes.
    @inline(__always)
    func spend(bytes: Int) throws(RedisFault) { try spend(1 + bytes / 100) }

    /// Before work on so many bytes that cannot be interrupted.
    func expect(bytes: Int) throws(RedisFault) {
        guard bytes <= Self.bytesAtOnceMax || !leaveLoop() else { throw RedisFault(.procedureTooSlow) }
    }

    /// Before a plain copy of so many bytes, which takes about an eighth of the time of other work on them.
    func expect(copyOf bytes: Int) throws(RedisFault) { try expect(bytes: bytes / 8) }

    /// Counts work outside of handlers.
    /// - Returns: whether the procedure has used up its time.
    @inline(__always)
    package func isLate(after steps: Int) -> Bool {
        stepsLeft -= steps
        guard stepsLeft < 0 else { return false }
        stepsLeft = stepsPerLook
        return isLate()
    }

    private func checkBounds() throws(RedisFault) {
        stepsLeft = stepsPerLook
        guard !isTooLarge else { throw RedisFault(.procedureTooLarge) }
        guard !isLate() else { throw RedisFault(.procedureTooSlow) }
    }

    package var isTooLarge: Bool {
        draft.memoryBytes > Self.draftBytesMax || draft.changedBytes > draft.changedBytesMax
            || reply.output.count > Limits.replyBytesMax
    }

    /// So many elements are left to those who came before a blocking command.
    func waitersAhead(at key: DraftEntry, purpose: [UInt8]) -> Int {
        attempt == .first ? waiters?(Wait.Line(name: Array(key.name), purpose: purpose)) ?? 0 : 0
    }

    /// Makes changes that neither abort a WATCH nor invalidate a client's cache.
    @inline(__always)
    func quietly(_ change: () throws(RedisFault) -> Void) throws(RedisFault) {
        draft.beginQuietChanges()
        defer { draft.endQuietChanges() }
        try change()
    }

    /// A copy of its words.
    package var command: RESPCommand { RESPCommand(count: count) { words[$0] } }
}
