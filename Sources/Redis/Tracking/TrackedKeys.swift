/// The keys that a node's clients may have cached, and who has read each. A reader is a number; those of closed connections stay until
/// their keys go.
///
/// Invariant: `rows[places[key]]` is the row of `key`, and its readers are sorted and not empty.
package struct TrackedKeys: Sendable {
    package typealias Reader = UInt64
    package typealias Row = (key: [UInt8], readers: [Reader])

    /// An array would be hashed byte by byte.
    private struct Key: Hashable {
        let bytes: [UInt8]

        func hash(into hasher: inout Hasher) { bytes.withUnsafeBytes { hasher.combine(bytes: $0) } }
    }

    /// Roughly the memory of a row and its place, beside the key and the readers.
    private static let rowBytes: Int = 144

    private var rows: [Row] = []
    private var places: [Key: Int] = [:]
    private var keyBytes: Int = 0
    /// The readers of all keys together.
    package private(set) var itemCount: Int = 0

    package init() {}

    package var count: Int { rows.count }
    /// Roughly its memory.
    package var bytes: Int { keyBytes + count * Self.rowBytes + itemCount * MemoryLayout<Reader>.size }

    package mutating func add(_ reader: Reader, of key: [UInt8]) {
        guard let place = places[Key(bytes: key)] else {
            places[Key(bytes: key)] = rows.count
            rows.append((key, [reader]))
            keyBytes += key.count
            itemCount += 1
            return
        }
        var range: Range<Int> = rows[place].readers.indices
        while !range.isEmpty {
            let middle: Int = range.lowerBound + range.count / 2
            if rows[place].readers[middle] == reader { return }
            range = rows[place].readers[middle] < reader ? middle + 1..<range.upperBound : range.lowerBound..<middle
        }
        rows[place].readers.insert(reader, at: range.lowerBound)
        itemCount += 1
    }

    /// - Returns: who had read it.
    package mutating func remove(_ key: [UInt8]) -> [Reader] {
        guard let place = places.removeValue(forKey: Key(bytes: key)) else { return [] }
        rows.swapAt(place, rows.count - 1)
        let row: Row = rows.removeLast()
        if place < rows.count { places[Key(bytes: rows[place].key)] = place }
        keyBytes -= key.count
        itemCount -= row.readers.count
        return row.readers
    }

    /// Nil if the table is empty.
    package mutating func removeRandomRow(using random: inout some RandomNumberGenerator) -> Row? {
        rows.randomElement(using: &random).map(\.key).map { ($0, remove($0)) }
    }
}
