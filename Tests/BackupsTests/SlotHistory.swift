import TorcModel

/// A slot that is written to while it is backed up, and the pieces that its ring would give of it.
struct SlotHistory {
    let slot: Slot
    private(set) var table: [[UInt8]: Entry] = [:]
    private(set) var version = Version(epoch: 1, sequence: 0)
    /// Which keys each write named, from the first on.
    private var log: [(version: Version, keys: [[UInt8]])] = []

    init(slot: Slot) { self.slot = slot }

    /// Sets or removes a few of a few keys in one step.
    mutating func write(using random: inout some RandomNumberGenerator) {
        version = Version(epoch: 1, sequence: version.sequence + 1)
        let keys = Set(
            (0..<Int.random(in: 1...3, using: &random)).map { _ in
                // The same names in all slots, as databases have them.
                Space.database.name(of: [UInt8.random(in: 0..<40, using: &random)], in: slot)
            })
        log.append((version, Array(keys)))
        for key in keys {
            let value = [UInt8.random(in: 0...255, using: &random)]
            table[key] =
                Bool.random(using: &random)
                ? Entry(value: value, version: version, timestamp: Timestamp(milliseconds: 5), expiry: nil) : nil
        }
    }

    /// - Parameter known: nil: all of it.
    mutating func pieces(known: Version?, using random: inout some RandomNumberGenerator) -> [SlotPiece] {
        if known == version { return [SlotPiece(slot: slot, kind: .same, isLast: true, version: version)] }
        var pieces: [SlotPiece] = []
        if Int.random(in: 0..<4, using: &random) == 0 {
            // It was given up, and begins anew.
            pieces.append(page(after: nil, known, countMax: 3))
            write(using: &random)
            if pieces[0].isLast { pieces = [] }
        }
        let first = page(after: nil, known, countMax: Int.random(in: 1...60, using: &random))
        pieces.append(first)
        guard !first.isLast else { return pieces }
        var last = first
        var told = first.version
        while !last.isLast {
            if Bool.random(using: &random) {
                pieces.append(changes(since: told, isLast: true))
                told = version
            }
            write(using: &random)
            last = page(after: last.end, known, countMax: Int.random(in: 1...20, using: &random))
            pieces.append(last)
        }
        let middle = version
        pieces.append(changes(since: told, isLast: false))
        write(using: &random)
        pieces.append(changes(since: middle, isLast: true))
        return pieces
    }

    private func page(after: [UInt8]?, _ known: Version?, countMax: Int) -> SlotPiece {
        let keys = table.keys.filter { key in after.map { $0.lexicographicallyPrecedes(key) } ?? true }
            .sorted { $0.lexicographicallyPrecedes($1) }
        let page = keys.prefix(countMax).compactMap { key in table[key].map { KeyedEntry(key: key, entry: $0) } }
        let kept = page.filter { item in known.map { item.entry.version <= $0 } ?? false }
        let marks = kept.map { KeptEntries.mark(of: $0.key, $0.entry.version) }
        let kind: SlotPiece.Kind = known == nil ? (after == nil ? .first : .next) : (after == nil ? .firstNewer : .nextNewer)
        return SlotPiece(
            slot: slot, kind: kind, isLast: page.count == keys.count, version: version,
            entries: EntryRun(page.filter { !kept.contains($0) }),
            kept: known == nil ? KeptEntries() : KeptEntries(marks, through: page.last?.key))
    }

    private func changes(since: Version, isLast: Bool) -> SlotPiece {
        let keys = Set(log.filter { $0.version > since }.flatMap(\.keys))
        return SlotPiece(
            slot: slot, kind: .changes, isLast: isLast, version: version, removed: keys.filter { table[$0] == nil },
            entries: EntryRun(keys.compactMap { key in table[key].map { KeyedEntry(key: key, entry: $0) } }))
    }
}
