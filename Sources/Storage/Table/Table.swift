import CTorcProcessor
import TorcModel
import TorcStore

/// The entries of a node, in memory: a hash table of each slot's own, so that a slot is dropped, copied and read in
/// order without the others.
///
/// What is in it is raw memory (`TableEntry`, `Buckets`, `SlotTable`), which nothing outside this folder sees but as
/// an `EntryView` within a call. No look-up touches a reference count. One thread's.
///
/// Invariant: any entry of any slot may move at the end of a change and in `tidy`, but not while a dropped slot has blocks: these
/// would be taken for blocks of the table that has its place.
final class Table {
    /// Entries of dropped slots that are freed with one change.
    private static let freedPerStep = 64
    private static let stepsPerTick = 64
    /// Buckets of one slot that one search for what may leave looks at.
    private static let evictionPart = 512
    /// To look at an empty slot costs as much as so many buckets.
    private static let slotCost = 8
    /// A search that looks at so many buckets passes no entry twice.
    static let bucketsPerLapMin: Int = Slot.count * slotCost

    /// Of each slot one, at the beginning of a line of the processor's cache: what a look-up needs is in the first. Where
    /// all of a page's slots were empty from the beginning it is not in memory (`SlotTable.init`).
    private let slots: UnsafeMutableRawPointer
    private static let slotBytes = 128
    private var heap: Heap
    /// Of dropped slots.
    private var dropped: [SlotTable] = []
    private(set) var count = 0
    /// What it takes of memory, without what is on its way back to the system.
    private(set) var bytes = Slot.count * slotBytes
    /// Where the search for what may leave goes on.
    private var hand = (slot: 0, bucket: 0)
    private let seed: UInt64
    /// Whether a slot is being loaded, or has ever lacked room for its entries.
    private(set) var hasOverflowed = false
    /// While slots are being loaded: the keys of the removals in each. Otherwise empty.
    private var removalsWhileLoading: [[[UInt8]]] = []

    /// - Parameter seed: of the hashes; unknown to clients, so that they cannot choose keys that collide.
    init(seed: UInt64 = .random(in: 0 ... .max), slackBytes: Int = Heap.usualSlackBytes) {
        heap = Heap(slackBytes: slackBytes)
        self.seed = seed
        slots = Pages.map(Slot.count * Self.slotBytes)
    }

    deinit {
        for index in 0..<Slot.count { _ = place(index).pointee.free(countMax: .max, &heap) }
        for index in dropped.indices { _ = dropped[index].free(countMax: .max, &heap) }
        Pages.unmap(slots, Slot.count * Self.slotBytes)
    }

    @inline(__always)
    private func place(_ index: Int) -> UnsafeMutablePointer<SlotTable> {
        (slots + index * Self.slotBytes).assumingMemoryBound(to: SlotTable.self)
    }

    var slabs: Slabs { heap.slabs }
    var holeBytes: Int { heap.holeBytes }

    func count(in slot: Slot) -> Int { place(slot.index).pointee.count }

    /// Whether what is not here is nowhere.
    func isWhole(_ slot: Slot) -> Bool { place(slot.index).pointee.isWhole }

    /// The database has entries that are not here.
    func setPartial(_ slot: Slot) {
        place(slot.index).pointee.setPartial()
        hasOverflowed = true
    }

    // MARK: Loading

    var isLoading: Bool { !removalsWhileLoading.isEmpty }

    /// The database may have entries of any slot.
    func beginLoading() {
        Slot.all.forEach(setPartial)
        removalsWhileLoading = Array(repeating: [], count: Slot.count)
    }

    /// The slot has all its entries now, and needs no removals. Call this for each slot in order.
    /// - Parameter batch: no removal is from a later one.
    func finishLoading(_ slot: Slot, batch: UInt64) {
        place(slot.index).pointee.setWhole()
        for key in Swift.exchange(&removalsWhileLoading[slot.index], with: []) {
            if case .removed = key.withUnsafeBytes({ find($0, in: slot) }) { remove(key: key, in: slot, batch: batch) }
        }
        if slot.index == Slot.count - 1 { (hasOverflowed, removalsWhileLoading) = (false, []) }
    }

    // MARK: Reading

    enum Finding {
        case entry(EntryView)
        case removed
        case absent
    }

    /// Valid until the next change of any slot, or `tidy`.
    @inline(__always)
    func find(_ key: UnsafeRawBufferPointer, in slot: Slot) -> Finding {
        guard let entry = place(slot.index).pointee.find(key) else { return .absent }
        if entry.isRemoval { return .removed }
        defer { entry.isRecent = true }
        return .entry(entry.view)
    }

    /// What is under the key, a removal too, stays when the search for what may leave comes by next.
    func noteUse(of key: UnsafeRawBufferPointer, in slot: Slot) { place(slot.index).pointee.find(key)?.isRecent = true }

    /// Has the memory fetched that finding their keys will look at. Each step needs what the one before brought, and takes
    /// it for all keys at once.
    func prefetch(_ records: UnsafeBufferPointer<RecordName>) {
        withUnsafeTemporaryAllocation(of: UInt64.self, capacity: records.count) { hashes in
            for item in records {
                let slot = slots + item.slot.index * Self.slotBytes
                torc_prefetch(slot)
                torc_prefetch(slot + 64)
            }
            for (index, item) in records.enumerated() {
                hashes.initializeElement(at: index, to: place(item.slot.index).pointee.prefetch(item.key))
            }
            for (index, item) in records.enumerated() { place(item.slot.index).pointee.prefetchEntry(hash: hashes[index]) }
        }
    }

    @inline(__always)
    func entry(in slot: Slot, key: [UInt8]) -> Entry? {
        key.withUnsafeBytes {
            if case .entry(let view) = find($0, in: slot) { view.entry } else { nil }
        }
    }

    /// Calls `body` with the entries behind `key` (nil: all) in key order, until it returns false. What it gets is
    /// valid only within the call.
    func forEach(in slot: Slot, after key: [UInt8]?, _ body: (EntryView) -> Bool) {
        forEachWithRemovals(in: slot, after: key) { $0.isRemoval || body($0.view) }
    }

    func forEachWithRemovals(in slot: Slot, after key: [UInt8]?, _ body: (TableEntry) -> Bool) {
        place(slot.index).pointee.forEach(after: key, body)
    }

    /// Of what is here. It hashes each entry anew, and sorts nothing.
    func tally(of slot: Slot) -> Tally {
        var tally: Tally = Tally(of: slot)
        place(slot.index).pointee.forEach { if !$0.isRemoval { tally.add($0.view) } }
        return tally
    }

    /// Some key of what is here of the slot, each as likely as any other; nil: there is none.
    /// - Parameter draw: a number from 0 on, below another one.
    func randomKey(in slot: Slot, _ draw: (Int) -> Int) -> [UInt8]? {
        place(slot.index).pointee.randomEntry(draw).map { Array($0.key) }
    }

    /// What expires, soonest first from `from` on, at most `countMax`.
    func expiries(in slot: Slot, from: Timestamp, countMax: Int) -> [Expiry] {
        place(slot.index).pointee.expiries(from: from, countMax: countMax)
    }

    func expiryCount(in slot: Slot, through time: Timestamp) -> Int {
        place(slot.index).pointee.expiryCount(through: time)
    }

    // MARK: Checksums

    /// As `Store.isCorrupt`. A large value is hashed by its digest, so it is compared with that too.
    func isCorrupt(_ key: UnsafeRawBufferPointer, in slot: Slot) -> Bool {
        guard let entry = place(slot.index).pointee.find(key), !entry.isRemoval else { return false }
        let view = entry.view
        guard entry.hasKept(EntryHash.sum(of: view)) else { return true }
        return view.digest.map { $0 != ContentDigest(of: view.content.bytes) } ?? false
    }

    func renewChecksum(of key: [UInt8], in slot: Slot) {
        guard let entry = key.withUnsafeBytes({ place(slot.index).pointee.find($0) }), !entry.isRemoval else { return }
        entry.keep(EntryHash.sum(of: entry.view), entry.form)
    }

    // MARK: Changing; `batch` is the number of the batch that does it, where there is a database

    func put(_ entry: Entry, key: [UInt8], in slot: Slot, batch: UInt64 = 0) {
        key.withUnsafeBytes { entry.withView(key: $0) { put($0, in: slot, batch: batch) } }
    }

    /// - Parameter view: of nothing in this table.
    func put(_ view: EntryView, in slot: Slot, batch: UInt64 = 0) { _ = put(view, in: slot, batch: batch) { _ in } }

    /// - Returns: `EntryHash.sum` of `view`, which serves the slot's tally as well as the entry's checksum.
    @inline(__always)
    private func put(_ view: EntryView, in slot: Slot, batch: UInt64, before: (TableEntry) -> Void) -> UInt64 {
        let hash = EntryHash.sum(of: view)
        let table = beginChange(of: slot)
        table.pointee.put(view, sum: hash, changed: batch, &heap) {
            if !$0.isRemoval { before($0) }
        }
        endChange(of: table)
        return hash
    }

    /// As `put`.
    /// - Parameters:
    ///   - before: is shown what is under the key, if there is anything, with its `EntryHash.sum`.
    ///   - after: is shown the same for the new entry.
    @inline(__always)
    func exchange(
        _ entry: PlainEntry, key: UnsafeRawBufferPointer, in slot: Slot, batch: UInt64 = 0,
        before: (EntryView, _ hash: UInt64) -> Void, after: (EntryView, _ hash: UInt64) -> Void
    ) {
        guard !entry.isLarge else { return exchange(large: entry, key: key, in: slot, batch, before, after) }
        let view = entry.view(key: key)
        after(view, put(view, in: slot, batch: batch) { before($0.view, $0.sum) })
    }

    @inline(never)
    private func exchange(
        large entry: PlainEntry, key: UnsafeRawBufferPointer, in slot: Slot, _ batch: UInt64,
        _ before: (EntryView, _ hash: UInt64) -> Void,
        _ after: (EntryView, _ hash: UInt64) -> Void
    ) {
        entry.largeEntry?.withView(key: key) { view in
            after(view, put(view, in: slot, batch: batch) { before($0.view, $0.sum) })
        }
    }

    func remove(key: [UInt8], in slot: Slot, batch: UInt64 = 0) {
        if isLoading, !isWhole(slot) { removalsWhileLoading[slot.index].append(key) }
        let table = beginChange(of: slot)
        key.withUnsafeBytes { table.pointee.remove($0, changed: batch, &heap) }
        endChange(of: table)
    }

    /// Takes the slot out of the sums, until `endChange`.
    @inline(__always)
    private func beginChange(of slot: Slot) -> UnsafeMutablePointer<SlotTable> {
        let table = place(slot.index)
        count &-= table.pointee.count
        bytes &-= table.pointee.bytes
        table.pointee.prepare(slot, seed: seed)
        return table
    }

    @inline(__always)
    private func endChange(of table: UnsafeMutablePointer<SlotTable>) {
        count &+= table.pointee.count
        bytes &+= table.pointee.bytes
        if hasDropped { freeSome() } else if heap.hasDebt { payDebt() }
    }

    @inline(never)
    private func payDebt() { heap.payDebt { follow($0) } }

    private func follow(_ move: Heap.Move) { place(move.owner.slotIndex).pointee.follow(move) }

    /// The memory comes back little by little.
    func removeAll(in slot: Slot, batch: UInt64 = 0) {
        count -= place(slot.index).pointee.count
        bytes -= place(slot.index).pointee.bytes
        let old = place(slot.index).move()
        place(slot.index).initialize(to: SlotTable(removedBy: batch))
        if old.count > 0 || old.bytes > 0 { dropped.append(old) }
        freeSome()
    }

    /// Whether memory of dropped slots is still to come back.
    var hasDropped: Bool { !dropped.isEmpty }
    var isTidy: Bool { !hasDropped && heap.isCompact }

    /// For every tick: a node that has given its one large slot away may see no change any more.
    func tidy() {
        guard hasDropped else { return heap.compact { follow($0) } }
        for _ in 0..<Self.stepsPerTick where hasDropped { freeSome() }
    }

    private func freeSome() {
        guard !dropped.isEmpty else { return }
        if dropped[dropped.count - 1].free(countMax: Self.freedPerStep, &heap) { dropped.removeLast() }
    }

    // MARK: Leaving

    /// Looks at so many buckets for what may leave, until the table has no more than `bytesMax`.
    /// - Parameter release: is given the expiry and key of an entry that is about to leave; false keeps it.
    func evict(
        bytesMax: Int, stored: UInt64, bucketsMax: Int,
        release: (Timestamp, UnsafeRawBufferPointer, Slot) -> Bool = { _, _, _ in true }
    ) {
        var left = bucketsMax
        while bytes > bytesMax, left > 0, let slot = Slot(hand.slot) {
            let part = min(left, Self.evictionPart)
            let table = beginChange(of: slot)
            let next = table.pointee.evict(from: hand.bucket, countMax: part, stored: stored, &heap) { release($0, $1, slot) }
            endChange(of: table)
            if !table.pointee.isWhole { hasOverflowed = true }
            left -= max(Self.slotCost, min(part, place(slot.index).pointee.capacity))
            hand = next.map { (hand.slot, $0) } ?? ((hand.slot + 1) % Slot.count, 0)
        }
    }
}
