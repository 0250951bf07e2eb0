import TorcBase
import TorcModel
import TorcStore

/// The entries of one slot: a hash table that grows and shrinks a few buckets with every change, and for a large slot
/// the orders by key and by expiry, so that neither a chunk nor the search for what expires walks over all of it.
///
/// Invariants: an entry is in exactly one bucket, of `current` or, not before `moved`, of `old`; `orders` is there
/// while the slot is large, and has every entry then; where the slot is `whole`, what is not in it is nowhere, and no
/// removal is in it unless it `keepsRemovals`. `SlotTable` owns the entries that are in it: `Table` never
/// copies one that it goes on using. Between calls `old` is never small, so only `current` can move in the heap.
struct SlotTable {
    /// A table of at most so many buckets is made over at once: it takes some ten microseconds.
    private static let madeOverAtOnceMax = Buckets.largeMin
    /// Buckets, and entries in them, that are moved with one change. More than four thirds are needed to be done
    /// before the new table is full.
    private static let bucketsPerStep = 16
    private static let movesPerStep = 4
    private static let capacityMin = 8
    private static let drawsMax = 1_000
    /// From here on a slot has orders. Below, sorting takes a hundred microseconds.
    static let largeMin = 1_024
    /// From this size on, steady deletes must not keep a slot in memory, however few entries it has.
    private static let heavyBytesMin: Int = 256 << 10
    /// What an entry takes in an order, whose blocks are two thirds full on average.
    private static let orderedBytes = 12

    private final class Orders {
        let byKey = EntryOrder(.byKey)
        let byExpiry = EntryOrder(.byExpiry)

        func add(_ entry: TableEntry) {
            byKey.insert(entry)
            if entry.expiry != nil { byExpiry.insert(entry) }
        }
    }

    // What a look-up needs: 64 bytes, one line of the processor's cache.
    private var current = Buckets()
    private var old = Buckets()
    private var seed: UInt64 = 0
    /// Removals too.
    private(set) var count = 0

    /// No entry has left it, or could be in the database and not here.
    var isWhole: Bool { !isPartial }
    private var isPartial = false
    /// Entries are to leave, and wait for `removedBy`: where something is removed all the time that must stand still.
    private var keepsRemovals = false
    private var slot: UInt16 = 0
    /// The last batch that took something out of it while it was whole: before the database has that, what the database has of
    /// the slot is not to be asked for.
    private var removedBy: UInt64 = 0
    /// What entries and buckets take of memory.
    private var heapBytes = 0
    private var moved = 0
    /// Not counted: to look something up would count it each time, where there is none, too.
    private var unmanagedOrders: Unmanaged<Orders>?
    private var orders: Orders? {
        get { unmanagedOrders?.takeUnretainedValue() }
        set {
            unmanagedOrders?.release()
            unmanagedOrders = newValue.map { Unmanaged.passRetained($0) }
        }
    }

    /// An empty table; where `removedBy` is 0 it is all zeros, as fresh memory is.
    /// - Parameter removedBy: the batch that took everything out of the slot.
    init(removedBy: UInt64 = 0) { self.removedBy = removedBy }

    /// To be called before every change.
    /// - Parameter seed: of the hashes, always the same one.
    @inline(__always)
    mutating func prepare(_ slot: Slot, seed: UInt64) {
        if current.capacity == 0 { (self.slot, self.seed) = (slot.rawValue, seed) }
    }

    /// The database has entries that are not here.
    mutating func setPartial() { isPartial = true }

    /// The caller takes the removals out afterwards.
    mutating func setWhole() { isPartial = false }

    /// The most buckets that a look-up passes.
    var longestRun: Int { current.longestRun }

    var capacity: Int { current.capacity }

    var bytes: Int { unmanagedOrders == nil ? heapBytes : heapBytes &+ count &* Self.orderedBytes }

    // MARK: Reading

    @inline(__always)
    func find(_ key: UnsafeRawBufferPointer) -> TableEntry? {
        guard count > 0 else { return nil }
        return find(key, hash: TableEntry.hash(key, seed: seed))?.entry
    }

    private typealias Found = (entry: TableEntry, index: Int, isOld: Bool)

    @inline(__always)
    private func find(_ key: UnsafeRawBufferPointer, hash: UInt64) -> Found? {
        if let (index, entry) = current.find(key, hash: hash) { return (entry, index, false) }
        guard old.capacity > 0, let (index, entry) = old.find(key, hash: hash, from: moved) else { return nil }
        return (entry, index, true)
    }

    /// Has the buckets fetched in which the key is looked for.
    /// - Returns: the hash of the key.
    @inline(__always)
    func prefetch(_ key: UnsafeRawBufferPointer) -> UInt64 {
        let hash = TableEntry.hash(key, seed: seed)
        current.prefetch(hash: hash)
        return hash
    }

    /// Has the entry fetched that is probably the one of that hash.
    @inline(__always)
    func prefetchEntry(hash: UInt64) { current.prefetchEntry(hash: hash) }

    /// Calls `body` with the entries behind `key` (nil: all) in key order, until it returns false.
    func forEach(after key: [UInt8]?, _ body: (TableEntry) -> Bool) {
        if let orders {
            return orders.byKey.forEach(behind: key.map { EntryOrder.Place(expiry: 0, key: $0) }, body)
        }
        var entries: [TableEntry] = []
        entries.reserveCapacity(count)
        if let key {
            key.withUnsafeBytes { key in forEach { if $0.key.compared(to: key) > 0 { entries.append($0) } } }
        } else {
            forEach { entries.append($0) }
        }
        entries.sort { $0.key.compared(to: $1.key) < 0 }
        for entry in entries where !body(entry) { return }
    }

    /// What expires, soonest first from `from` on, at most `countMax`.
    func expiries(from: Timestamp, countMax: Int) -> [Expiry] {
        var found: [Expiry] = []
        if let orders {
            let place = EntryOrder.Place(expiry: from.milliseconds, key: [])
            orders.byExpiry.forEach(behind: place) { entry in
                if let at = entry.expiry { found.append(Expiry(at: at, key: Array(entry.key))) }
                return found.count < countMax
            }
            return Array(found.prefix(countMax))
        }
        forEach { entry in
            if let at = entry.expiry, at >= from { found.append(Expiry(at: at, key: Array(entry.key))) }
        }
        return Array(found.sorted().prefix(countMax))
    }

    func expiryCount(through time: Timestamp) -> Int {
        if let orders { return orders.byExpiry.count(through: time) }
        var found = 0
        forEach { if let at = $0.expiry, at <= time { found += 1 } }
        return found
    }

    /// Looks into buckets at random: one of eight at least has an entry, or one of some more while they are moved.
    func randomEntry(_ draw: (Int) -> Int) -> TableEntry? {
        guard count > 0 else { return nil }
        let unmoved = old.capacity - min(moved, old.capacity)
        for _ in 0..<Self.drawsMax {
            let index = draw(current.capacity + unmoved)
            let entry = index < current.capacity ? current[index] : old[index - current.capacity + moved]
            if let entry, !entry.isRemoval { return entry }
        }
        return nil
    }

    func forEach(_ body: (TableEntry) -> Void) {
        for index in 0..<current.capacity { if let entry = current[index] { body(entry) } }
        for index in min(moved, old.capacity)..<old.capacity { if let entry = old[index] { body(entry) } }
    }

    // MARK: Changing

    /// - Parameters:
    ///   - view: of nothing in the heap.
    ///   - sum: its `EntryHash.sum`.
    ///   - before: is shown what is under the key, if there is anything.
    @inline(__always)
    mutating func put(
        _ view: EntryView, isRemoval: Bool = false, sum: UInt64, changed: UInt64, _ heap: inout Heap,
        before: (TableEntry) -> Void = { _ in }
    ) {
        if old.capacity > 0 { moveSome(&heap) }
        let hash = TableEntry.hash(view.key, seed: seed)
        let found = find(view.key, hash: hash)
        if let found { before(found.entry) }
        let form = EntryForm(of: view, isRemoval: isRemoval, slot: slot, hasBatch: changed != 0)
        guard let found else {
            return add(TableEntry(view, form, sum: sum, changed: changed, &heap), hash: hash, &heap)
        }
        if form.isShort(like: found.entry.form), !form.expires || unmanagedOrders == nil {
            found.entry.rewrite(view, form, sum: sum, changed: changed)
        } else {
            replace(found, by: view, form, sum: sum, changed: changed, hash: hash, &heap)
        }
    }

    private mutating func add(_ entry: TableEntry, hash: UInt64, _ heap: inout Heap) {
        makeRoom(&heap)
        current.add(entry, hash: hash)
        count += 1
        heapBytes += entry.takenBytes(heap)
        if let orders { orders.add(entry) } else if count >= Self.largeMin { order() }
    }

    @inline(never)
    private mutating func replace(
        _ found: Found, by view: EntryView, _ form: EntryForm, sum: UInt64, changed: UInt64, hash: UInt64, _ heap: inout Heap
    ) {
        var entry = found.entry
        let hasRoom = entry.hasRoom(for: form)
        let keepsOrder = hasRoom && entry.expiry == view.expiry
        if !keepsOrder, entry.expiry != nil { orders?.byExpiry.remove(entry) }
        if hasRoom {
            entry.rewrite(view, form, sum: sum, changed: changed)
        } else {
            entry = TableEntry(view, form, sum: sum, changed: changed, &heap)
            point(found, to: entry, hash: hash)
            heapBytes += entry.takenBytes(heap) - found.entry.takenBytes(heap)
            found.entry.free(&heap)
        }
        if !keepsOrder, form.expires { orders?.byExpiry.insert(entry) }
    }

    /// Has the key lead to another block.
    private func point(_ found: Found, to entry: TableEntry, hash: UInt64) {
        (found.isOld ? old : current).replace(at: found.index, by: entry, hash: hash)
        orders?.byKey.replace(found.entry, by: entry)
    }

    /// The heap has moved a block of this table.
    mutating func follow(_ move: Heap.Move) {
        guard move.owner.isEntry else { return current.follow(move) }
        let entry = TableEntry(base: move.to)
        let hash = TableEntry.hash(entry.key, seed: seed)
        guard let found = find(entry.key, hash: hash), found.entry.base == move.from else {
            preconditionFailure("an entry of nobody")
        }
        point(found, to: entry, hash: hash)
        if entry.expiry != nil { orders?.byExpiry.replace(found.entry, by: entry) }
    }

    /// - Parameter changed: the batch that does it.
    mutating func remove(_ key: UnsafeRawBufferPointer, changed: UInt64, _ heap: inout Heap) {
        guard isWhole, !keepsRemovals else {
            let nothing = PlainEntry(
                value: UnsafeRawBufferPointer(start: nil, count: 0), version: .zero, timestamp: Timestamp(milliseconds: 0))
            return put(nothing.view(key: key), isRemoval: true, sum: 0, changed: changed, &heap)
        }
        removedBy = changed
        guard count > 0 else { return }
        moveSome(&heap)
        guard let found = find(key, hash: TableEntry.hash(key, seed: seed)) else { return }
        discard(found.entry, &heap)
        if found.isOld { old.mark(removedAt: found.index) } else { current.remove(at: found.index) }
        shrink(&heap)
    }

    private mutating func discard(_ entry: TableEntry, _ heap: inout Heap) {
        count -= 1
        heapBytes -= entry.takenBytes(heap)
        if let orders {
            orders.byKey.remove(entry)
            if entry.expiry != nil { orders.byExpiry.remove(entry) }
            if count < Self.largeMin / 2 { self.orders = nil }
        }
        entry.free(&heap)
    }

    private mutating func order() {
        let orders = Orders()
        forEach { orders.add($0) }
        self.orders = orders
    }

    // MARK: Size

    private mutating func makeRoom(_ heap: inout Heap) {
        guard (current.used + 1) * 4 > current.capacity * 3 else { return }
        if current.isSmall { return resize(to: fittingCapacity, &heap) }
        // With many removed ones among them the same size is enough.
        let isFull = (count + 1) * 8 > current.capacity * 3
        resize(to: isFull ? current.capacity * 2 : current.capacity, &heap)
    }

    /// For small buckets: those of which the entries and one more fill five eighths.
    private var fittingCapacity: Int {
        let capacity = ((count + 1) * 8 / 5 + 7) & ~7
        return capacity <= Buckets.largeMin ? capacity : 2 * Buckets.largeMin
    }

    private mutating func shrink(_ heap: inout Heap) {
        while old.capacity == 0, current.capacity > Self.capacityMin, count * (current.isSmall ? 4 : 8) < current.capacity {
            resize(to: current.isSmall ? fittingCapacity : current.capacity / 2, &heap)
        }
    }

    private mutating func resize(to capacity: Int, _ heap: inout Heap) {
        while old.capacity > 0 { moveSome(&heap) }
        old = current
        moved = 0
        current = Buckets(capacity: capacity, slot: slot, &heap)
        heapBytes += current.takenBytes(heap)
        if current.isSmall {
            current.addAll(of: old)
            freeOld(&heap)
        } else if old.capacity <= Self.madeOverAtOnceMax {
            while old.capacity > 0 { moveSome(&heap) }
        }
    }

    /// Moves the next entries from `old` to `current`.
    private mutating func moveSome(_ heap: inout Heap) {
        guard old.capacity > 0 else { return }
        var moves = 0
        let end = min(moved + Self.bucketsPerStep, old.capacity)
        while moved < end, moves < Self.movesPerStep {
            if let entry = old[moved] {
                current.add(entry, hash: TableEntry.hash(entry.key, seed: seed))
                moves += 1
            }
            moved += 1
            old.release(before: moved)
        }
        guard moved < old.capacity else { return freeOld(&heap) }
        // The next step hashes these keys.
        for index in moved..<min(moved + 2 * Self.movesPerStep, old.capacity) { old[index]?.prefetchKey() }
    }

    private mutating func freeOld(_ heap: inout Heap) {
        heapBytes -= old.takenBytes(heap)
        old.free(&heap)
        old = Buckets()
        moved = 0
    }

    // MARK: Leaving

    /// Takes out what is in the database and was not looked at since the last time (CLOCK), and removals that the database knows.
    /// - Parameters:
    ///   - start: the step (`Buckets.scattered`) with which it begins.
    ///   - stored: the last batch that is there.
    ///   - release: is given the expiry and key of an entry that is about to leave; false keeps it.
    /// - Returns: the step with which to go on; nil: the slot is done.
    mutating func evict(
        from start: Int, countMax: Int, stored: UInt64, _ heap: inout Heap,
        release: (Timestamp, UnsafeRawBufferPointer) -> Bool = { _, _ in true }
    ) -> Int? {
        guard removedBy <= stored || orders != nil || heapBytes >= Self.heavyBytesMin else { return nil }
        for _ in 0..<countMax / Self.bucketsPerStep where old.capacity > 0 { moveSome(&heap) }
        let end = min(start + countMax, current.capacity)
        for step in min(start, end)..<end {
            let index = current.scattered(step)
            guard let entry = current[index], entry.isStored(stored) else { continue }
            if entry.isRecent {
                entry.isRecent = false
                continue
            }
            guard removedBy <= stored else {
                keepsRemovals = true
                return nil
            }
            if let expiry = entry.expiry, !release(expiry, entry.key) { continue }
            if !entry.isRemoval { isPartial = true }
            discard(entry, &heap)
            current.remove(at: index)
        }
        guard end == current.capacity else { return end }
        shrink(&heap)
        return nil
    }

    // MARK: The end

    /// Frees at most `countMax` entries; returns whether all are gone and the table with them. For a table that
    /// nobody uses any more.
    mutating func free(countMax: Int, _ heap: inout Heap) -> Bool {
        orders = nil
        var left = countMax
        if old.capacity > 0 {
            guard Self.free(&old, from: &moved, &left, &heap) else { return false }
            moved = 0
        }
        guard Self.free(&current, from: &moved, &left, &heap) else { return false }
        self = SlotTable()
        return true
    }

    /// Returns whether all are gone, and the buckets with them.
    private static func free(_ buckets: inout Buckets, from index: inout Int, _ left: inout Int, _ heap: inout Heap) -> Bool {
        while index < buckets.capacity, left > 0 {
            if let entry = buckets[index] {
                entry.free(&heap)
                left -= 1
            }
            index += 1
        }
        guard index == buckets.capacity else { return false }
        buckets.free(&heap)
        buckets = Buckets()
        return true
    }
}
