import TorcBase
import TorcModel
import TorcRequests

/// Turns the draft of a cross-slot transaction into the effects of each slot.
///
/// Invariant: pages change only together with a head that owns them. Those that have lost their head are left as they were, and their
/// leader makes them garbage.
struct EffectSplitter {
    private static let hotPagesMax: Int = 12

    private let view: CrossSlotView
    private let changesMax: Int
    private var keys: [DraftEntry] = []
    private var pages: [Draft.PageOwner: [DraftEntry]] = [:]
    private var effects: [Slot: SlotEffects] = [:]
    /// The bytes that each slot gains.
    private var growth: [Slot: Int] = [:]
    private(set) var hotPages: [(key: [UInt8], pages: [[UInt8]])] = []

    private var draft: Draft { view.draft }
    private var fetched: FetchedSlots { view.fetched }

    init(_ view: CrossSlotView, changesMax: Int) {
        (self.view, self.changesMax) = (view, changesMax)
        view.draft.forEachChanged { entry in
            if entry.database != nil {
                keys.append(entry)
            } else if Space(of: entry.name, in: entry.slot) == .pages, let id = CollectionID(ofName: entry.name) {
                pages[Draft.PageOwner(id: id, slot: entry.slot), default: []].append(entry)
            }
        }
    }

    /// Notes the keys that were replaced unread, which have to be locked first.
    func noteMisses() {
        for key in keys where fetched[key] == nil { view.miss(key: Array(key.name), in: key.slot, withValue: false) }
    }

    mutating func split() -> [Slot: [SlotEffects]] {
        for key in keys { add(key: key) }
        var pieces: [Slot: [SlotEffects]] = [:]
        for (slot, var whole) in effects {
            whole.needsRoom = view.needsRoom || growth[slot] ?? 0 > 0
            let fits: Bool = whole.changes.count <= changesMax && whole.bytes <= Limits.piecePayloadMax
            pieces[slot] = fits ? [whole] : staged(whole, in: slot)
        }
        return pieces
    }

    // MARK: Keys and their pages

    private mutating func add(key: DraftEntry) {
        add(key)
        guard let id = key.head?.id, case let owner = Draft.PageOwner(id: id, slot: key.slot) else { return }
        let changed: [DraftEntry] = pages[owner] ?? []
        for page in changed where page.isThere || fetched.collections[owner] != nil { add(page) }
        let created: [DraftEntry] = changed.filter { !$0.cell.pointee.wasRead }
        let hot: some Sequence<DraftEntry> = ((view.usedPages[owner] ?? []) + created).lazy.filter {
            $0.isThere && $0.bytes.count < 8 << 10
        }
        hotPages.append((Array(key.name), hot.prefix(Self.hotPagesMax).map { Array($0.name) }))
    }

    private mutating func add(_ entry: DraftEntry) {
        let change: LogEntry.KeyedChange = LogEntry.KeyedChange(
            key: Array(entry.name), change: entry.isThere ? .set(draft.content(of: entry), expiry: entry.expiry) : .delete)
        effects[entry.slot, default: SlotEffects()].changes.append(change)
        growth[entry.slot, default: 0] += change.change.size - (fetched[change.key, in: entry.slot]?.entry?.value.count ?? 0)
    }

    // MARK: Staging

    /// A leader applies staged effects piece by piece, so it cannot find their timers and garbage itself.
    private func staged(_ whole: SlotEffects, in slot: Slot) -> [SlotEffects] {
        let local: Draft = Draft { [fetched] entry, draft in
            if let found = fetched[entry]?.entry { draft.fill(entry, with: found) }
        }
        local.begin(.zero, in: slot, at: draft.now)
        defer { local.end() }
        for change in whole.changes { local.make(change) }
        local.updateTimers()
        local.noteGarbage()

        var empty: SlotEffects = SlotEffects()
        (empty.isStaged, empty.needsRoom) = (true, whole.needsRoom)
        var (pieces, bytes): ([SlotEffects], Int) = ([empty], 0)
        local.forEachChanged { entry in
            let change: LogEntry.KeyedChange = LogEntry.KeyedChange(
                key: Array(entry.name), change: local.change(of: entry).change)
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

extension SlotEffects {
    package var bytes: Int { changes.reduce(0) { $0 + $1.bytes } }
}

extension LogEntry.KeyedChange {
    /// An upper bound of its size in a message.
    package var bytes: Int { key.count + change.size + 48 }
}
