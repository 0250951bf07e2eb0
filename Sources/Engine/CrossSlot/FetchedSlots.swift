import TorcModel

/// What a cross-slot transaction has fetched from its reserved slots, renamed so that it fits into one `Draft`.
///
/// Collection ids are unique only within a slot. So each collection gets an *alias* here, which stands in its head and in the names of
/// its pages. `EffectSplitter` turns aliases back into ids.
final class FetchedSlots {
    /// The slot that the draft takes itself to be of. It only decides what the names of pages begin with.
    static let draftSlot: Slot = Slot(key: [])
    /// The draft's version. Ids of new collections have it, and aliases have version zero.
    static let draftVersion: Version = Version(rawValue: 1)

    struct Location: Hashable {
        let slot: Slot
        let id: CollectionID
    }

    struct Collection {
        let location: Location
        /// Under the alias.
        var pageNames: [[UInt8]] = []
        var hasAllPages: Bool = false
        var pageBytes: UInt64 = 0
    }

    /// The keys with one prefix, as far as their slots have listed them.
    struct Listing {
        /// In bytewise order.
        var keys: [Slot: [[UInt8]]] = [:]
        var completeSlots: Set<Slot> = []
    }

    /// Empty for a transaction of database 0, whose keys have their own names in the draft. See `KeyTransfer`.
    private let places: [Relocation.Place]
    private(set) var listings: [[UInt8]: Listing] = [:]
    private var items: [[UInt8]: FetchAnswer.Item] = [:]
    private var collections: [Collection] = []
    private var numbers: [Location: Int] = [:]
    private(set) var tickets: [Slot: Version] = [:]
    var shortage: String?
    var memoryRefusal: String?
    private(set) var isWatchBroken: Bool = false
    private(set) var cut: UInt64 = 0

    init(places: [Relocation.Place]) { self.places = places }

    /// Where a key of the draft is stored.
    func slot(of key: UnsafeRawBufferPointer) -> Slot { places.isEmpty ? Slot(key: key) : places[Int(key[0])].slot }
    func slot(of key: [UInt8]) -> Slot { key.withUnsafeBytes(slot) }
    func name(of key: [UInt8]) -> [UInt8] { places.isEmpty ? key : places[Int(key[0])].name }

    private func key(named name: [UInt8], in slot: Slot) -> [UInt8]? {
        places.isEmpty ? name : places.firstIndex { $0.slot == slot && $0.name == name }.map { [UInt8($0)] }
    }

    subscript(name: [UInt8]) -> FetchAnswer.Item? { items[name] }

    /// Nil for the id of a collection that the transaction itself has made.
    func collection(_ alias: CollectionID) -> Collection? {
        alias.version == .zero && Int(alias.number) < collections.count ? collections[Int(alias.number)] : nil
    }

    /// The entry of a key as its slot has it.
    func stored(_ name: [UInt8], in slot: Slot) -> Entry? {
        guard let key = key(named: name, in: slot), let entry = items[key]?.entry else { return nil }
        guard let id = entry.content.head?.id.flatMap(collection)?.location.id else { return entry }
        return Entry(entry.content.renumbered(id), version: entry.version, timestamp: entry.timestamp, expiry: entry.expiry)
    }

    func add(_ answer: FetchAnswer, to fetch: SlotFetch, from slot: Slot) {
        tickets[slot] = answer.ticket
        cut = max(cut, answer.cut)
        isWatchBroken = isWatchBroken || answer.isWatchBroken
        for item in answer.items {
            if Space(of: item.name, in: slot) == .pages { add(page: item, from: slot) } else { add(key: item, slot, answer.time) }
        }
        switch fetch.walk {
        case nil: break
        case .pages(let id):
            for page in answer.walked { add(page: page, from: slot) }
            if answer.after == nil, case let number = number(of: id, in: slot) { collections[number].hasAllPages = true }
        case .keys(let prefix):
            if !answer.walked.isEmpty {
                listings[prefix, default: Listing()].keys[slot, default: []] += answer.walked.map(\.name)
            }
            if answer.after == nil { listings[prefix, default: Listing()].completeSlots.insert(slot) }
        }
    }

    private func add(key item: FetchAnswer.Item, _ slot: Slot, _ time: Timestamp) {
        guard let key = key(named: item.name, in: slot) else { return }
        let entry: Entry? = item.entry.map { entry in
            let content: Content? = entry.content.head?.id.map { entry.content.renumbered(alias(number(of: $0, in: slot))) }
            // What has expired at its leader stays expired, whatever time the transaction goes by.
            let expiry: Timestamp? = entry.isExpired(at: time) ? Timestamp(milliseconds: 1) : entry.expiry
            return Entry(content ?? entry.content, version: entry.version, timestamp: entry.timestamp, expiry: expiry)
        }
        if let head = item.entry?.content.head, let id = head.id, case let number = number(of: id, in: slot) {
            collections[number].pageBytes = head.pageBytes
        }
        items[key] = FetchAnswer.Item(name: key, entry: entry, isElided: item.isElided)
    }

    private func add(page item: FetchAnswer.Item, from slot: Slot) {
        guard let id = item.name.withUnsafeBytes(CollectionID.init(ofName:)) else { return }
        let number: Int = number(of: id, in: slot)
        let name: [UInt8] = alias(number).name(ofPage: item.name, in: Self.draftSlot)
        guard items[name] == nil else { return }
        items[name] = FetchAnswer.Item(name: name, entry: item.entry)
        if item.entry != nil { collections[number].pageNames.append(name) }
    }

    private func alias(_ number: Int) -> CollectionID { CollectionID(version: .zero, number: UInt32(number)) }

    private func number(of id: CollectionID, in slot: Slot) -> Int {
        let location: Location = Location(slot: slot, id: id)
        if let known = numbers[location] { return known }
        numbers[location] = collections.count
        collections.append(Collection(location: location))
        return collections.count - 1
    }
}
