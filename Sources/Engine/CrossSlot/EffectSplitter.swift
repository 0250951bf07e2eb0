import TorcBase
import TorcModel

/// Turns the draft of a cross-slot transaction into the effects of each slot.
///
/// Invariant: a collection's pages end in the slot of its head, under an id of that slot. A collection that is new there, or has come
/// from another slot, gets an id made of the slot's ticket, which no other collection has. Pages that have lost their head are left as
/// they were, and become garbage.
struct EffectSplitter {
    /// Larger effects are staged, so that a lock stays below `Limits.largeValueBytes`.
    private static let intentBytesMax: Int = 48 << 10
    private static let hotPagesMax: Int = 12

    private let view: CrossSlotView
    private let changesMax: Int
    private var keys: [DraftEntry] = []
    private var pages: [CollectionID: [DraftEntry]] = [:]
    private var effects: [Slot: SlotEffects] = [:]
    /// The bytes that each slot gains.
    private var growth: [Slot: Int] = [:]
    private var newIDs: UInt32 = 0
    private(set) var hotPages: [(key: [UInt8], pages: [[UInt8]])] = []

    private var draft: Draft { view.draft }
    private var fetched: FetchedSlots { view.fetched }

    init(_ view: CrossSlotView, changesMax: Int) {
        (self.view, self.changesMax) = (view, changesMax)
        view.draft.forEachChanged { entry in
            switch Space(of: entry.name, in: FetchedSlots.draftSlot) {
            case nil: keys.append(entry)
            case .pages: if let id = CollectionID(ofName: entry.name) { pages[id, default: []].append(entry) }
            default: break
            }
        }
    }

    /// The collection under `key`, if it has come from another slot.
    private func moved(to key: DraftEntry) -> FetchedSlots.Collection? {
        key.head?.id.flatMap(fetched.collection).flatMap { $0.location.slot == fetched.slot(of: key.name) ? nil : $0 }
    }

    var fitsLimits: Bool {
        let movedBytes: Double = keys.reduce(0) { moved(to: $1) == nil ? $0 : $0 + Double($1.head?.pageBytes ?? 0) }
        return Double(draft.changedBytes) + movedBytes <= Double(Limits.effectBytesMax)
    }

    /// Notes what has to be fetched first: keys that were replaced unread, and the pages of collections that change their slot.
    func noteMisses() {
        for key in keys {
            if case let name = Array(key.name), fetched[name] == nil { view.miss(key: name, withValue: false) }
            if let collection = moved(to: key), !collection.hasAllPages { view.missAllPages(of: collection) }
        }
    }

    mutating func split() -> [Slot: [SlotEffects]] {
        for key in keys { add(key) }
        for event in draft.events ?? [] {
            let (slot, name): (Slot, [UInt8]) = (fetched.slot(of: event.name), fetched.name(of: event.name))
            effects[slot]?.events.append(NameEvent(kind: event.kind, name: name))
        }
        var pieces: [Slot: [SlotEffects]] = [:]
        for (slot, var whole) in effects {
            whole.needsRoom = view.needsRoom || growth[slot] ?? 0 > 0
            if effects.count > 1 { whole.cut = fetched.cut }
            let fits: Bool = whole.changes.count <= changesMax && whole.changes.reduce(0) { $0 + $1.bytes } <= Self.intentBytesMax
            pieces[slot] = fits ? [whole] : staged(whole, in: slot)
        }
        return pieces
    }

    // MARK: Keys and their pages

    private mutating func add(_ key: DraftEntry) {
        let (slot, keyName): (Slot, [UInt8]) = (fetched.slot(of: key.name), fetched.name(of: Array(key.name)))
        growth[slot, default: 0] -= size(of: key)
        guard let alias = key.head?.id else {
            return add(
                .init(key: keyName, change: key.isThere ? .set(draft.content(of: key), expiry: key.expiry) : .delete), to: slot)
        }
        let collection: FetchedSlots.Collection? = fetched.collection(alias)
        let keptID: CollectionID? = collection.flatMap { $0.location.slot == slot ? $0.location.id : nil }
        let id: CollectionID = keptID ?? CollectionID(version: fetched.tickets[slot] ?? .zero, number: newIDs)
        if keptID == nil { newIDs += 1 }
        add(.init(key: keyName, change: .set(draft.content(of: key).renumbered(id), expiry: key.expiry)), to: slot)

        func name(of page: DraftEntry) -> [UInt8] { id.name(ofPage: Array(page.name), in: slot) }
        let changed: [DraftEntry] = pages[alias] ?? []
        let unchanged: [DraftEntry] =
            keptID == nil ? (collection?.pageNames ?? []).map(draft.entry).filter { !$0.cell.pointee.state.isChanged } : []
        for page in changed + unchanged where page.isThere || keptID != nil {
            if keptID != nil { growth[slot, default: 0] -= size(of: page) }
            add(.init(key: name(of: page), change: page.isThere ? .set(draft.content(of: page), expiry: nil) : .delete), to: slot)
        }
        let created: [DraftEntry] = changed.filter { !$0.cell.pointee.wasRead }
        let hot: [DraftEntry] = ((view.usedPages[alias] ?? []) + created).filter { $0.isThere && $0.bytes.count < 8 << 10 }
        hotPages.append((keyName, hot.prefix(Self.hotPagesMax).map(name)))
    }

    private mutating func add(_ change: LogEntry.KeyedChange, to slot: Slot) {
        effects[slot, default: SlotEffects()].changes.append(change)
        growth[slot, default: 0] += change.change.size
    }

    /// What the entry took before, if it was fetched.
    private func size(of entry: DraftEntry) -> Int { fetched[Array(entry.name)]?.entry?.value.count ?? 0 }

    // MARK: Staging

    /// A leader applies staged effects piece by piece, so it cannot find their timers and garbage itself.
    private func staged(_ whole: SlotEffects, in slot: Slot) -> [SlotEffects] {
        let local: Draft = Draft { [fetched] entry, draft in
            if let found = fetched.stored(Array(entry.name), in: slot) { draft.fill(entry, with: found) }
        }
        local.begin(.zero, in: slot, at: draft.now)
        defer { local.end() }
        for change in whole.changes { local.make(change) }
        local.updateTimers()
        local.noteGarbage()

        var empty: SlotEffects = SlotEffects()
        (empty.isStaged, empty.needsRoom, empty.cut) = (true, whole.needsRoom, whole.cut)
        var (pieces, bytes): ([SlotEffects], Int) = ([empty], 0)
        pieces[0].events = whole.events
        local.forEachChanged { entry in
            let change: LogEntry.KeyedChange = local.change(of: entry)
            if bytes > 0, pieces[pieces.count - 1].changes.count >= changesMax || bytes + change.bytes > Limits.piecePayloadMax {
                pieces.append(empty)
                bytes = 0
            }
            pieces[pieces.count - 1].changes.append(change)
            bytes += change.bytes
        }
        return pieces
    }
}

extension LogEntry.KeyedChange {
    /// An upper bound of its size in a message.
    package var bytes: Int { key.count + change.size + 48 }
}
