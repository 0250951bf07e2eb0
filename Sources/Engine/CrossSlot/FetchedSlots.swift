import TorcModel
import TorcRequests

/// What a cross-slot transaction has fetched from its reserved slots.
///
/// Invariant: the result of a survey shows only once all its fetches have been answered (`complete`).
final class FetchedSlots {
    struct Collection {
        var pageNames: [[UInt8]] = []
        var hasAllPages: Bool = false
        var head: Content?
        /// The name of the key that has the head.
        var key: [UInt8] = []

        var pageBytes: UInt64 { head?.head?.pageBytes ?? 0 }
    }

    /// The keys with one prefix.
    struct Listing {
        /// In bytewise order.
        var keys: [Slot: [[UInt8]]] = [:]
        var keyCount: Int = 0
        var occupied: SlotSet = SlotSet()
        var unlisted: SlotSet = SlotSet.all
        fileprivate var arriving: [Slot: [[UInt8]]] = [:]
    }

    private struct Record: Hashable {
        let slot: Slot
        let name: [UInt8]
    }

    /// The expiry of a key that had expired or was flushed at its leader, whatever time the transaction goes by.
    static let longAgo: Timestamp = Timestamp(milliseconds: 1)

    private var items: [Record: FetchAnswer.Item] = [:]
    /// Those that the transaction has made itself are not among them.
    private(set) var collections: [Draft.PageOwner: Collection] = [:]
    private(set) var listings: [[UInt8]: Listing] = [:]
    private(set) var censuses: [Database: FetchAnswer.Census] = [:]
    private var arrivingCensuses: [Database: FetchAnswer.Census] = [:]
    private(set) var scores: [SlotFetch.Walk: [Double]] = [:]
    /// Of single slots. A span's ticket stands for none of its slots.
    private(set) var tickets: [Slot: Version] = [:]
    private(set) var brokenWatches: Set<SlotFetch.Watch> = []
    private(set) var cut: UInt64 = 0

    subscript(name: [UInt8], in slot: Slot) -> FetchAnswer.Item? { items[Record(slot: slot, name: name)] }
    subscript(entry: DraftEntry) -> FetchAnswer.Item? { self[Array(entry.name), in: entry.slot] }

    func add(_ answer: FetchAnswer, to fetch: SlotFetch, from slot: Slot) {
        if fetch.span == nil { tickets[slot] = answer.ticket }
        cut = max(cut, answer.cut)
        brokenWatches.formUnion(answer.brokenWatches)
        for item in answer.items {
            if Space(of: item.name, in: slot) == .pages { add(page: item, from: slot) } else { add(key: item, slot, answer.time) }
        }
        switch fetch.walk {
        case nil: break
        case .pages: for page in answer.walked { add(page: page, from: slot) }
        case .keys(let prefix):
            for name in answer.walked.map(\.name) {
                listings[prefix, default: Listing()].arriving[fetch.span == nil ? slot : Slot(key: name), default: []]
                    .append(name)
            }
        case .census(let database): arrivingCensuses[database, default: .empty].add(answer.census ?? .empty)
        case .members(let members, let key): scores[.members(members, of: key)] = answer.scores.map(Double.init(bitPattern:))
        }
    }

    func complete(_ surveys: [Misses.Survey]) {
        for survey in surveys {
            switch survey.walk {
            case .pages(let id):
                if let slot = Slot(survey.indices.lowerBound) {
                    collections[Draft.PageOwner(id: id, slot: slot), default: Collection()].hasAllPages = true
                }
            case .keys(let prefix): listings[prefix, default: Listing()].complete(survey.indices)
            case .census(let database): censuses[database] = arrivingCensuses[database] ?? .empty
            case .members: break
            }
        }
    }

    private func add(key item: FetchAnswer.Item, _ slot: Slot, _ time: Timestamp) {
        var item: FetchAnswer.Item = item
        if let entry = item.entry, entry.isExpired(at: time) {
            item.entry = Entry(entry.content, version: entry.version, timestamp: entry.timestamp, expiry: Self.longAgo)
        }
        if let head = item.entry?.content, let id = head.head?.id {
            let owner: Draft.PageOwner = Draft.PageOwner(id: id, slot: slot)
            collections[owner, default: Collection()].head = head
            collections[owner]?.key = item.name
        }
        // A second fetch sees the first one as a use.
        item.use = self[item.name, in: slot]?.use ?? item.use
        items[Record(slot: slot, name: item.name)] = item
    }

    /// Only the lock on its key guards a page. `HotPages` may name one whose collection has gone to another key, and that is dropped.
    private func add(page item: FetchAnswer.Item, from slot: Slot) {
        guard let id = item.name.withUnsafeBytes(CollectionID.init(ofName:)),
            case let owner = Draft.PageOwner(id: id, slot: slot),
            collections[owner] != nil, self[item.name, in: slot] == nil
        else { return }
        items[Record(slot: slot, name: item.name)] = item
        if item.entry != nil { collections[owner]?.pageNames.append(item.name) }
    }
}

extension FetchedSlots.Listing {
    func contains(_ key: DraftEntry) -> Bool {
        let names: [[UInt8]] = keys[key.slot] ?? []
        let index: Int = names.indices.partition { names[$0].lexicographicallyPrecedes(key.name) }
        return index < names.count && names[index].elementsEqual(key.name)
    }

    /// Surveys may overlap, so a name may have arrived twice.
    fileprivate mutating func complete(_ indices: Range<Int>) {
        for (slot, names) in exchange(&arriving, with: [:]) where keys[slot] == nil {
            let sorted: [[UInt8]] = names.sorted { $0.lexicographicallyPrecedes($1) }
            let distinct: [[UInt8]] = sorted.indices.filter { $0 == 0 || sorted[$0] != sorted[$0 - 1] }.map { sorted[$0] }
            (keys[slot], keyCount) = (distinct, keyCount + distinct.count)
            occupied.insert(slot)
        }
        for slot in indices.lazy.compactMap({ Slot($0) }) { unlisted.remove(slot) }
    }
}

extension SlotSet {
    static let all: SlotSet = SlotSet().complement
}
