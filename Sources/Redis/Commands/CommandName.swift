/// A name of at most 24 bytes in one piece, in lower case: quick to look up.
struct CommandName: Equatable {
    private var words: (UInt64, UInt64, UInt64) = (0, 0, 0)
    /// Zero bytes before a name make another one of it.
    private let count: Int

    /// The names are ours, so nobody can choose them to collide; the standard hash would be most of a look-up.
    var hash: Int { Int(truncatingIfNeeded: ((words.1 ^ words.2 ^ words.2 >> 29) &* 0x9E37_79B9_7F4A_7C15) >> 40) }

    /// Nil: too long for any.
    init?(_ bytes: UnsafeRawBufferPointer) {
        guard bytes.count <= 24 else { return nil }
        count = bytes.count
        words.2 = Self.lowercased(bytes, before: count)
        if count > 8 {
            (words.0, words.1) = (Self.lowercased(bytes, before: count - 16), Self.lowercased(bytes, before: count - 8))
        }
    }

    /// Up to eight bytes before `end`, as a big-endian number.
    @inline(__always)
    private static func lowercased(_ bytes: UnsafeRawBufferPointer, before end: Int) -> UInt64 {
        var (word, index): (UInt64, Int) = (0, max(0, end &- 8))
        while index < end { (word, index) = (word << 8 | UInt64(bytes[index]), index &+ 1) }
        // In each byte, the top bit of a sum says whether the low seven bits have reached "A", or have passed "Z".
        let ones: UInt64 = 0x0101_0101_0101_0101
        let low: UInt64 = word & (0x7F * ones)
        let capitals: UInt64 = (low &+ 0x3F * ones) & ~(low &+ 0x25 * ones) & ~word & (0x80 * ones)
        return word | capitals >> 2
    }

    static func == (left: Self, right: Self) -> Bool { left.count == right.count && left.words == right.words }
}
