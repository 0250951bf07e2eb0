import TorcBase
import TorcModel
import TorcStore

/// A slot as it was at `version`, kept as the difference from its table: the original of every entry that has changed since.
/// It is valid as long as its `ShardSnapshot` is.
package final class SlotSnapshot {
    private struct Original {
        let name: [UInt8]
        /// Nil if the entry did not exist.
        let entry: Entry?
    }

    private struct Position {
        var leaf: Int
        var index: Int
    }

    private static let leafCountMax: Int = 256
    /// The approximate memory of an original, apart from its name and value.
    private static let overheadBytes: Int = 160

    package let version: Version
    package private(set) var bytes: Int = 0
    /// Sorted by name, in leaves so that an insertion moves little. Only a sole leaf can be empty.
    private var leaves: [[Original]] = [[]]

    package init(at version: Version) { self.version = version }

    /// Must be called before the table's entry changes.
    package func keep(_ key: UnsafeRawBufferPointer, original read: (_ name: [UInt8]) -> Entry?) {
        let position: Position = position(of: key)
        if let known = self[position]?.name, order(of: known, key) == 0 { return }
        let name: [UInt8] = Array(key)
        let original: Original = Original(name: name, entry: read(name))
        bytes += Self.overheadBytes + name.count + (original.entry?.value.count ?? 0)
        leaves[position.leaf].insert(original, at: position.index)
        guard leaves[position.leaf].count > Self.leafCountMax else { return }
        leaves.insert(Array(leaves[position.leaf].suffix(Self.leafCountMax / 2)), at: position.leaf + 1)
        leaves[position.leaf].removeLast(Self.leafCountMax / 2)
    }

    package func entry(_ name: [UInt8], orElse readTable: () -> Entry?) -> Entry? {
        guard let original = self[position(of: name)], original.name == name else { return readTable() }
        return original.entry
    }

    /// Like `Store.run`, for the snapshot. `readTable` supplies the runs of the current table.
    package func run(
        after name: [UInt8]?, bytesMax: Int, readTable: ([UInt8]?) throws(StoreError) -> (entries: EntryRun, isLast: Bool)
    ) throws(StoreError) -> (entries: EntryRun, isLast: Bool) {
        var (result, after): (EntryRun, [UInt8]?) = (EntryRun(), name)
        var position: Position = position(of: name ?? [])
        if let name, self[position]?.name == name { advance(&position) }
        while result.isEmpty {
            let table: (entries: EntryRun, isLast: Bool) = try readTable(after)
            var current: ArraySlice<KeyedEntry> = table.entries.entries[...]
            while result.isEmpty || result.payloadBytes < bytesMax {
                if let original = self[position],
                    current.first.map({ !$0.key.lexicographicallyPrecedes(original.name) }) ?? table.isLast
                {
                    if current.first?.key == original.name { current.removeFirst() }
                    if let entry = original.entry { result.append(KeyedEntry(key: original.name, entry: entry)) }
                    advance(&position)
                } else if let item = current.popFirst() {
                    result.append(item)
                } else {
                    break
                }
            }
            if table.isLast, current.isEmpty, self[position] == nil { return (result, true) }
            after = table.entries.lastKey
        }
        return (result, false)
    }

    // MARK: The sorted list

    /// The position of the first original at or after `name`, or the end of the last leaf.
    private func position(of name: UnsafeRawBufferPointer) -> Position {
        let leaf: Int = Self.firstIndex(below: leaves.count - 1) { order(of: leaves[$0][leaves[$0].count - 1].name, name) >= 0 }
        let originals: [Original] = leaves[leaf]
        return Position(leaf: leaf, index: Self.firstIndex(below: originals.count) { order(of: originals[$0].name, name) >= 0 })
    }

    private func position(of name: [UInt8]) -> Position { name.withUnsafeBytes { position(of: $0) } }

    private func order(of name: [UInt8], _ other: UnsafeRawBufferPointer) -> Int {
        name.withUnsafeBytes { $0.compared(to: other) }
    }

    private subscript(position: Position) -> Original? {
        position.index < leaves[position.leaf].count ? leaves[position.leaf][position.index] : nil
    }

    private func advance(_ position: inout Position) {
        position.index += 1
        if self[position] == nil, position.leaf + 1 < leaves.count { position = Position(leaf: position.leaf + 1, index: 0) }
    }

    /// Binary search. Returns `count` if no index matches.
    private static func firstIndex(below count: Int, where matches: (Int) -> Bool) -> Int {
        (0..<count).partition { !matches($0) }
    }
}
