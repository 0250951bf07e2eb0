import TorcModel

/// One command of a Redis client: its words, of any bytes, the first of them its name.
package struct RESPCommand: Equatable, Sendable {
    /// A word that has its own memory, so that nobody need copy it.
    package struct LargeWord: Sendable {
        package let bytes: [UInt8]
        let digest: ContentDigest?

        package init(bytes: [UInt8], digest: ContentDigest?) { (self.bytes, self.digest) = (bytes, digest) }
    }

    /// Of a word, counted from behind the last place.
    private typealias Place = (start: Int32, end: Int32)
    private static let placeBytes = MemoryLayout<Place>.stride

    /// The place of each word, then the bytes: one piece of memory, since a command is handed on many times.
    private let storage: [UInt8]
    private var large: [LargeWord]?
    /// Which of the places is its first, and where the bytes begin: commands of a pipeline may share their memory.
    private var first: Int32 = 0
    private let head: Int32
    /// How many words it has, its name included.
    package private(set) var count: Int

    /// - Parameters:
    ///   - bytes: what the ranges refer to.
    ///   - words: at least one; where a large one stands, `placeOfLarge`.
    package init(_ bytes: UnsafeRawBufferPointer, words: some Collection<Range<Int>>, large: [LargeWord] = []) {
        self.init(count: words.count, size: bytes.count) { places, text in
            for (index, word) in words.enumerated() { places[index] = (Int32(word.lowerBound), Int32(word.upperBound)) }
            text.copyMemory(from: bytes)
        }
        if !large.isEmpty { self.large = large }
    }

    /// - Parameter fields: exactly `count` words, each behind its length in 32 bits.
    init(count: Int, fields: UnsafeRawBufferPointer) {
        self.init(count: count, size: fields.count) { places, text in
            text.copyMemory(from: fields)
            var end: Int32 = 0
            for index in 0..<count {
                let start: Int32 = end + 4
                end = start + fields.loadUnaligned(fromByteOffset: Int(end), as: Int32.self).littleEndian
                places[index] = (start, end)
            }
        }
    }

    /// Some of its words as a command, without a copy.
    package func part(_ words: Range<Int>) -> RESPCommand {
        var part = self
        (part.first, part.count) = (first + Int32(words.lowerBound), words.count)
        return part
    }

    package init(_ words: [[UInt8]]) { self.init(count: words.count, copying: { words[$0] }) }

    /// A copy of words that lie elsewhere.
    package init(count: Int, word: (Int) -> UnsafeRawBufferPointer) { self.init(count: count, copying: word) }

    @inline(__always)
    private init(count: Int, copying word: (Int) -> some Collection<UInt8>) {
        self.init(count: count, size: (0..<count).reduce(0) { $0 + word($1).count }) { places, text in
            var start = 0
            for index in 0..<count {
                let bytes = word(index)
                _ = UnsafeMutableRawBufferPointer(rebasing: text[start...]).initializeMemory(
                    as: UInt8.self, fromContentsOf: bytes)
                places[index] = (Int32(start), Int32(start + bytes.count))
                start += bytes.count
            }
        }
    }

    @inline(__always)
    private init(count: Int, size: Int, fill: (UnsafeMutableBufferPointer<Place>, UnsafeMutableRawBufferPointer) -> Void) {
        let head = count * Self.placeBytes
        (self.count, self.head) = (count, Int32(head))
        // Quicker than an array of zeros, or an uninitialized one: those look up the array's type at each allocation.
        var storage: [UInt8] = []
        storage.append(upTo: head + size) { start in
            UnsafeMutableRawBufferPointer(start: start, count: head).withMemoryRebound(to: Place.self) {
                fill($0, UnsafeMutableRawBufferPointer(start: start + head, count: size))
            }
            return head + size
        }
        self.storage = storage
    }

    /// How many bytes its words have together.
    package var size: Int { (0..<count).reduce(large?.reduce(0) { $0 + $1.bytes.count } ?? 0) { $0 + range($1).count } }

    package subscript(index: Int) -> [UInt8] { large(index)?.bytes ?? Array(storage[range(index)]) }

    package func slice(_ index: Int) -> ArraySlice<UInt8> { large(index).map { $0.bytes[...] } ?? storage[range(index)] }

    /// As `slice`, without counting a reference.
    package func withWord(_ index: Int, _ body: (UnsafeRawBufferPointer) -> Void) {
        if let word = large(index) { return word.bytes.withUnsafeBytes(body) }
        storage.withUnsafeBytes { body(UnsafeRawBufferPointer(rebasing: $0[range(index)])) }
    }

    /// Shows all words at once.
    package func withWords(_ body: (UnsafeBufferPointer<UnsafeRawBufferPointer>) -> Void) {
        // The bytes of a large word stay where they are as long as it is kept.
        defer { withExtendedLifetime(large) {} }
        storage.withUnsafeBytes { bytes in
            withUnsafeTemporaryAllocation(of: UnsafeRawBufferPointer.self, capacity: count) { words in
                for index in 0..<count {
                    let word: UnsafeRawBufferPointer =
                        large(index)?.bytes.withUnsafeBytes { $0 } ?? UnsafeRawBufferPointer(rebasing: bytes[range(index)])
                    words.initializeElement(at: index, to: word)
                }
                body(UnsafeBufferPointer(rebasing: words[..<count]))
            }
        }
    }

    /// Of a large word; nil: it is not known.
    package func digest(_ index: Int) -> ContentDigest? { large(index)?.digest }

    package var hasLargeWords: Bool { large != nil }

    /// A large word as a value, without a copy. Nil if the word has no memory of its own.
    package func largeContent(_ index: Int) -> Content? {
        large(index).map { $0.digest == nil ? Content(digesting: $0.bytes) : Content($0.bytes, digest: $0.digest) }
    }

    /// A command made of the words at these indices.
    package func selecting(_ indices: [Int]) -> RESPCommand { RESPCommand(count: indices.count, copying: { slice(indices[$0]) }) }

    /// What stands among the words for a large one: no range of bytes.
    package static func placeOfLarge(_ number: Int) -> Range<Int> { (-1 - number)..<(-1 - number) }

    @inline(__always)
    private func place(_ index: Int) -> Place {
        precondition(index >= 0 && index < count, "no such word")
        return storage.withUnsafeBytes {
            $0.loadUnaligned(fromByteOffset: (Int(first) + index) * Self.placeBytes, as: Place.self)
        }
    }

    @inline(__always)
    private func range(_ index: Int) -> Range<Int> {
        let (head, place) = (Int(head), place(index))
        return (head + Int(place.start))..<(head + Int(place.end))
    }

    @inline(__always)
    private func large(_ index: Int) -> LargeWord? {
        let start = Int(place(index).start)
        return start < 0 ? large?[-1 - start] : nil
    }

    package static func == (left: RESPCommand, right: RESPCommand) -> Bool {
        left.count == right.count && (0..<left.count).allSatisfy { left.slice($0) == right.slice($0) }
    }
}
