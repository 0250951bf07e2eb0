import CTorcGNU
import TorcBase
import TorcModel

/// The entries of a large slot in an order: blocks of up to 512 that follow each other, each of them sorted only when
/// somebody reads it. So a chunk costs what is in it, and a change a search among the blocks.
///
/// Invariants: there is a block; the first begins before everything; what is in a block lies at or behind its `start`
/// and before the next one's.
final class EntryOrder {
    enum Kind {
        case byKey
        /// By expiry, then by key; of entries that have one.
        case byExpiry
    }

    /// A place in the order.
    struct Place {
        let expiry: UInt64
        let key: [UInt8]
    }

    private struct Block {
        let start: Place
        var entries: [TableEntry]
        var isSorted: Bool
    }

    private static let blockMax = 512
    private static let blockMin = 96

    private let kind: Kind
    private var blocks: [Block]
    /// The block in which an entry was replaced last, if blocks are as they were: a page that grows is replaced again and again.
    private var latest = 0

    init(_ kind: Kind) {
        self.kind = kind
        blocks = [Block(start: Place(expiry: 0, key: []), entries: [], isSorted: true)]
    }

    func insert(_ entry: TableEntry) {
        let index = block(of: entry)
        blocks[index].entries.append(entry)
        blocks[index].isSorted = false
        if blocks[index].entries.count > Self.blockMax { split(index) }
    }

    /// `entry` must still be as it was when it was inserted.
    func remove(_ entry: TableEntry) {
        let index = block(of: entry)
        guard let place = position(of: entry, in: index) else { preconditionFailure("an entry out of order") }
        let last = blocks[index].entries.removeLast()
        if place < blocks[index].entries.count {
            blocks[index].entries[place] = last
            blocks[index].isSorted = false
        }
        if blocks[index].entries.count < Self.blockMin { merge(index) }
    }

    /// `new` has the place of `old`.
    func replace(_ old: TableEntry, by new: TableEntry) {
        if latest < blocks.count, let place = position(of: old, in: latest) { return blocks[latest].entries[place] = new }
        latest = block(of: new)
        guard let place = position(of: old, in: latest) else { preconditionFailure("an entry out of order") }
        blocks[latest].entries[place] = new
    }

    /// Looks for the low half of the address with `wmemchr`, which compares many at a time.
    private func position(of entry: TableEntry, in index: Int) -> Int? {
        blocks[index].entries.withUnsafeBufferPointer { entries in
            guard let halves = UnsafeRawPointer(entries.baseAddress)?.assumingMemoryBound(to: wchar_t.self) else { return nil }
            let half = wchar_t(truncatingIfNeeded: Int(bitPattern: entry.base))
            var place = 0
            while let found = wmemchr(halves + 2 * place, half, 2 * (entries.count - place)) {
                place = (UnsafePointer(found) - halves) / 2
                if entries[place] == entry { return place }
                place += 1
            }
            return nil
        }
    }

    /// Calls `body` with the entries behind `place` (nil: all) in their order, until it returns false.
    func forEach(behind place: Place?, _ body: (TableEntry) -> Bool) {
        var index = place.map { place in lastBlock { !isBefore(place, $0) } } ?? 0
        while index < blocks.count {
            sort(index)
            for entry in blocks[index].entries {
                if let place, compare(entry, place) <= 0 { continue }
                guard body(entry) else { return }
            }
            index += 1
        }
    }

    /// How many expire at `time` or before.
    func count(through time: Timestamp) -> Int {
        let last = lastBlock { $0.expiry <= time.milliseconds }
        let before = blocks[..<last].reduce(0) { $0 + $1.entries.count }
        return before + blocks[last].entries.count { expiry(of: $0) <= time.milliseconds }
    }

    // MARK: Blocks

    private func split(_ index: Int) {
        sort(index)
        let middle = blocks[index].entries.count / 2
        let upper = Array(blocks[index].entries[middle...])
        // A copy, without the room of the whole: where keys ascend nothing more comes to it.
        blocks[index].entries = Array(blocks[index].entries[..<middle])
        blocks.insert(Block(start: self.place(of: upper[0]), entries: upper, isSorted: true), at: index + 1)
    }

    /// Puts a small block into the one before.
    private func merge(_ index: Int) {
        guard index > 0, blocks[index - 1].entries.count + blocks[index].entries.count <= Self.blockMax / 2
        else { return }
        let block = blocks.remove(at: index)
        blocks[index - 1].entries += block.entries
        blocks[index - 1].isSorted = false
    }

    private func sort(_ index: Int) {
        guard !blocks[index].isSorted else { return }
        blocks[index].entries.sort { isBefore($0, $1) }
        blocks[index].isSorted = true
    }

    private func block(of entry: TableEntry) -> Int { lastBlock { compare(entry, $0) >= 0 } }

    /// The last block for whose start `condition` holds, as it does for all before; the first at least.
    private func lastBlock(where condition: (Place) -> Bool) -> Int {
        (1..<blocks.count).partition { condition(blocks[$0].start) } - 1
    }

    // MARK: The order

    private func expiry(of entry: TableEntry) -> UInt64 {
        kind == .byKey ? 0 : entry.expiry?.milliseconds ?? .max
    }

    private func place(of entry: TableEntry) -> Place { Place(expiry: expiry(of: entry), key: Array(entry.key)) }

    private func compare(_ entry: TableEntry, _ place: Place) -> Int {
        let at = expiry(of: entry)
        if at != place.expiry { return at < place.expiry ? -1 : 1 }
        return place.key.withUnsafeBytes { entry.key.compared(to: $0) }
    }

    private func isBefore(_ left: Place, _ right: Place) -> Bool {
        left.expiry == right.expiry
            ? left.key.lexicographicallyPrecedes(right.key) : left.expiry < right.expiry
    }

    private func isBefore(_ left: TableEntry, _ right: TableEntry) -> Bool {
        let (first, second) = (expiry(of: left), expiry(of: right))
        return first == second ? left.key.compared(to: right.key) < 0 : first < second
    }
}
