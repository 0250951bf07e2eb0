import CTorcXXHash
import TorcBase
import TorcModel

/// One write of a shard while it is computed: the entries that it has looked at, as it has left them so far. Batches, transactions and
/// procedures are computed in it. It is used again and again, and a usual write allocates nothing in it.
///
/// Invariants: what it reads does not change while it is in use; a record has one `DraftEntry`; nothing that the shard has is changed in place.
package final class Draft {
    /// Which keys of database 0 commands may name.
    package enum Scope: UInt8 {
        /// Those of its shard.
        case slot
        /// A cross-slot transaction.
        case allSlots
        /// Keys of other slots read as missing: the trial of a blocked command, which is thrown away.
        case slotAmongOthers
    }

    private static let placesMin = 32

    /// Tells it what the slot has under the entry's name, by `fill`, if anything.
    private let read: (DraftEntry, Draft) -> Void
    /// The slot that routed the request.
    package private(set) var slot = Slot(key: [])
    /// True if the shard is the whole ring, and in a cross-slot transaction. Commands may then use whole databases.
    package private(set) var spansRing: Bool = false
    /// True if commands may use the keys of all `slots`, and not only those of `slot`.
    private var spansShard: Bool = false
    private var slots: SlotSet = SlotSet()
    package private(set) var version = Version.zero
    /// It stands still.
    package private(set) var now = Timestamp(milliseconds: 0)

    var memory = Arena()
    var shared: [Content] = []
    /// Open addressing; at least half of them are free.
    private var places = UnsafeMutableBufferPointer<DraftEntry?>(start: nil, count: 0)
    /// How many records it has looked at.
    package private(set) var count = 0
    private var seed: UInt64 = 0
    private(set) var first: DraftEntry?
    private var last: DraftEntry?

    var journal = Journal()
    /// What its changes take in a frame, at the most.
    package internal(set) var changedBytes = 0
    package var changedBytesMax: Int = Limits.effectBytesMax
    /// Ids that it has given, and those of which no page is left.
    var ids: [(owner: PageOwner, hasPages: Bool)] = []
    /// New collections get their ids from this version, which no other write of the shard may use for that.
    package var idVersion: Version = .zero
    /// Replaces `idVersion` in a cross-slot transaction.
    var idVersionOfSlot: ((Slot) -> Version)?
    /// What the number 0 means in a SELECT. It differs from `sharded` only in a cross-slot transaction.
    package internal(set) var layout: DatabaseLayout = .sharded
    /// Built by the first walk over names.
    package var newNames: NewNames?
    /// Nil: nobody wants to know.
    package var events: [NameEvent]?
    /// The flushes that hide keys from it, stored ones and its own. A database's last one counts.
    var flushes: [Flush] = []
    /// Whether commands report the keys that they use (`SlotView.noteAccess`).
    package var notesAccesses: Bool = false
    /// The entry that it makes has patches for values of this length or more. Set it right after `begin`.
    package var patchBytesMin: Int = .max
    /// True once it has read such a value.
    var hasBases: Bool = false
    /// A longer string becomes a `PagedString` at its first partial write. Set it right after `begin`.
    package var plainStringBytesMax: Int = .max
    package var scope: Scope = .slot
    /// True once an entry has read as missing only because it has not been fetched (`CrossSlotView`).
    package var isGuess: Bool = false
    /// True once it is known that nothing of it will be logged or answered. `end` then undoes its side effects.
    package var isVoid: Bool = false
    /// Each undoes a change outside the shard, such as that of a library's variables. The latest is last.
    var sideEffects: [() -> Void] = []
    var isQuiet: Bool = false
    package internal(set) var mayHaveQuietChanges: Bool = false
    /// True once it has removed a record that it had written.
    var hasRemovedOwn: Bool = false
    /// The expiry of the latest record that it has removed and that had one.
    package internal(set) var removedExpiry: Timestamp?

    package init(read: @escaping (DraftEntry, Draft) -> Void) { self.read = read }

    package func begin(_ version: Version, in slot: Slot, at now: Timestamp, notesEvents: Bool = false) {
        end()
        (self.version, self.slot, self.now) = (version, slot, now)
        events = notesEvents ? [] : nil
        (idVersion, spansRing, scope, isGuess, mayHaveQuietChanges) = (version, false, .slot, false, false)
        (patchBytesMin, hasBases, plainStringBytesMax, hasRemovedOwn) = (.max, false, .max, false)
        (removedExpiry, isVoid, spansShard) = (nil, false, false)
        seed = version.rawValue &* 0x9E37_79B9_7F4A_7C15 ^ now.milliseconds
        makePlaces(Self.placesMin)
    }

    /// Names the slots of its shard. Call this right after `begin`.
    package func setSlots(_ slots: SlotSet, spansRing: Bool) {
        (self.slots, self.spansRing, spansShard) = (slots, spansRing, spansRing)
    }

    /// Lets commands use the keys of database 0 in all slots of the shard. The caller has to check those slots for locks afterwards.
    package func spanShard() { spansShard = true }

    /// Another request goes on in the same draft.
    /// - Parameter slot: its anchor, in the same shard.
    package func reanchor(at slot: Slot) {
        self.slot = slot
        if newNames != nil { newNames = nil }
    }

    /// For a long command, while other writes of the shard have been appended.
    package func advance(to version: Version) { self.version = max(self.version, version) }

    package var shard: ShardID { ShardID(startingAt: slots.first(from: 0) ?? slot) }

    @inline(__always)
    package func holds(_ other: Slot) -> Bool { other == slot || spansShard && slots.contains(other) }

    /// Where a request's name lies: a key of the sharded database 0 in the slot that it hashes to, and anything else in `slot`.
    @inline(__always)
    package func slot(of name: UnsafeRawBufferPointer) -> Slot { spansShard ? slotInRing(of: name) : slot }

    @inline(never)
    private func slotInRing(of name: UnsafeRawBufferPointer) -> Slot {
        Database(of: name, in: slot) == .zero ? Slot(key: name) : slot
    }

    /// Gives back what a large write took.
    package func end() {
        guard !places.isEmpty else { return }
        if !sideEffects.isEmpty { if isVoid { undoSideEffects(from: 0) } else { sideEffects.removeAll(keepingCapacity: true) } }
        memory.removeAll()
        journal.removeAll()
        if !shared.isEmpty { shared.removeAll(keepingCapacity: shared.count < 1_024) }
        if !ids.isEmpty { ids = [] }
        if !flushes.isEmpty { flushes = [] }
        if newNames != nil { newNames = nil }
        (places, first, last, count, changedBytes) = (UnsafeMutableBufferPointer(start: nil, count: 0), nil, nil, 0, 0)
    }

    /// The latest version among its own and those of the entries that it has read.
    package var latestVersion: Version { entries.reduce(version) { max($0, $1.cell.pointee.version) } }

    package var hasPages: Bool { entries.contains { Space(of: $0.name, in: $0.slot) == .pages } }

    package var entries: some Sequence<DraftEntry> { sequence(state: first) { exchange(&$0, with: $0?.cell.pointee.next) } }

    package var memoryBytes: Int { memory.bytes + journal.memory.bytes }

    /// Memory for whoever computes, until the draft begins anew.
    package func scratch(_ count: Int) -> UnsafeMutableRawBufferPointer {
        UnsafeMutableRawBufferPointer(start: memory.take(count), count: count)
    }

    // MARK: Finding

    package func entry(_ name: UnsafeRawBufferPointer) -> DraftEntry { entry(name, in: slot(of: name)) }
    package func entry(_ name: [UInt8]) -> DraftEntry { name.withUnsafeBytes { entry($0) } }
    package func entry(_ name: [UInt8], in slot: Slot) -> DraftEntry { name.withUnsafeBytes { entry($0, in: slot) } }

    package func entry(_ name: UnsafeRawBufferPointer, in slot: Slot) -> DraftEntry {
        let entry = unread(name, in: slot)
        if entry.kind == .unread { load(entry) }
        return entry
    }

    /// The entry of a record that was asked for before. Reads and adds nothing.
    package func existingEntry(_ name: UnsafeRawBufferPointer, in slot: Slot) -> DraftEntry? {
        let hash: UInt64 = hash(of: name, in: slot)
        var place: Int = Int(truncatingIfNeeded: hash) & (places.count - 1)
        while let entry = places[place] {
            if entry.cell.pointee.hash == hash, entry.name.isSame(as: name) { return entry }
            place = (place + 1) & (places.count - 1)
        }
        return nil
    }

    /// The same name has another hash in each slot, so a lookup need not compare slots.
    @inline(__always)
    private func hash(of name: UnsafeRawBufferPointer, in slot: Slot) -> UInt64 {
        torc_xxh3(name.baseAddress, name.count, seed) ^ UInt64(slot.rawValue)
    }

    package func unread(_ name: UnsafeRawBufferPointer) -> DraftEntry { unread(name, in: slot(of: name)) }
    package func unread(_ name: [UInt8], in slot: Slot) -> DraftEntry { name.withUnsafeBytes { unread($0, in: slot) } }

    /// For a caller that replaces the entry, whatever it is.
    package func unread(_ name: UnsafeRawBufferPointer, in slot: Slot) -> DraftEntry {
        let hash: UInt64 = hash(of: name, in: slot)
        let mask = places.count - 1
        var place = Int(truncatingIfNeeded: hash) & mask
        while let entry = places[place] {
            if entry.cell.pointee.hash == hash, entry.name.isSame(as: name) { return entry }
            place = (place + 1) & mask
        }
        let copy = scratch(name.count)
        copy.copyMemory(from: name)
        let cell = DraftEntry.Cell(name: UnsafeRawBufferPointer(copy), slot: slot, hash: hash)
        let entry = DraftEntry(
            cell: memory.take(MemoryLayout.size(ofValue: cell)).initializeMemory(as: DraftEntry.Cell.self, to: cell))
        places[place] = entry
        if let last { last.cell.pointee.next = entry } else { first = entry }
        last = entry
        count += 1
        if count * 2 > places.count { makePlaces(places.count * 4) }
        return entry
    }

    private func makePlaces(_ count: Int) {
        places = scratch(count * MemoryLayout<DraftEntry?>.stride).initializeMemory(as: DraftEntry?.self, repeating: nil)
        var next = first
        while let entry = next {
            var place = Int(truncatingIfNeeded: entry.cell.pointee.hash) & (count - 1)
            while places[place] != nil { place = (place + 1) & (count - 1) }
            places[place] = entry
            next = entry.cell.pointee.next
        }
    }

    // MARK: What the slot has

    func load(_ entry: DraftEntry) {
        entry.cell.pointee.state = DraftEntry.State(kind: .nothing)
        entry.cell.pointee.wasRead = true
        read(entry, self)
    }

    package func fill(_ entry: DraftEntry, with view: EntryView) {
        let value = view.value
        guard value.count < Limits.largeValueBytes else { return fill(entry, with: view.entry) }
        fill(entry, copying: value, expiry: view.expiry, isCollection: view.isCollection, view.version, view.timestamp)
    }

    func fill(
        _ entry: DraftEntry, copying value: UnsafeRawBufferPointer, expiry: Timestamp?, isCollection: Bool, _ version: Version,
        _ timestamp: Timestamp
    ) {
        // Most changes add a little.
        let copy = scratch(value.count + 128)
        copy.copyMemory(from: value)
        entry.cell.pointee.state = DraftEntry.State(
            start: copy.baseAddress, count: value.count, capacity: copy.count, expiry: expiry,
            kind: isCollection ? .collection : .plain)
        didFill(entry, version, timestamp)
    }

    package func fill(_ entry: DraftEntry, with found: Entry) {
        entry.cell.pointee.state = state(sharing: found.content, expiry: found.expiry)
        didFill(entry, found.version, found.timestamp)
    }

    private func didFill(_ entry: DraftEntry, _ version: Version, _ timestamp: Timestamp) {
        entry.cell.pointee.version = version
        entry.cell.pointee.timestamp = timestamp
        entry.cell.pointee.pagesBefore = entry.head?.id
        if isLongEnoughToPatch(entry) { (entry.cell.pointee.base, hasBases) = (entry.bytes, true) }
        if let time = entry.fieldExpiry { entry.cell.pointee.timerBefore = time.milliseconds }
        if let expiry = entry.expiry, expiry <= now {
            entry.cell.pointee.state = DraftEntry.State(kind: .nothing)
            // Flushed keys get no `expired` event. A cross-slot fetch marks them with version zero.
            entry.cell.pointee.owesExpiredEvent = version != .zero
        }
        if !flushes.isEmpty { hideIfFlushed(entry) }
    }

    /// The bytes stay where they are as long as the content is kept.
    func state(sharing content: Content, expiry: Timestamp?) -> DraftEntry.State {
        shared.append(content)
        let bytes = content.bytes.withUnsafeBytes { $0 }
        return DraftEntry.State(
            start: UnsafeMutableRawPointer(mutating: bytes.baseAddress), count: bytes.count, shared: shared.count - 1,
            expiry: expiry, kind: content.isCollection ? .collection : .plain)
    }

    /// When the entry was last written.
    package func timestamp(of entry: DraftEntry) -> Timestamp {
        entry.cell.pointee.state.isChanged ? now : entry.cell.pointee.timestamp
    }

    /// As it would be in the table; nil: nothing is there.
    package func copy(of entry: DraftEntry) -> Entry? {
        guard entry.isThere else { return nil }
        let cell = entry.cell.pointee
        return Entry(
            content(of: entry), version: cell.state.isChanged ? version : cell.version,
            timestamp: cell.state.isChanged ? now : cell.timestamp, expiry: entry.expiry)
    }

    func content(of entry: DraftEntry) -> Content {
        if case let place = entry.cell.pointee.state.shared, place >= 0 { return shared[place] }
        let bytes = Array(entry.bytes)
        return entry.kind == .collection ? .collection(bytes) : Content(digesting: bytes)
    }
}
