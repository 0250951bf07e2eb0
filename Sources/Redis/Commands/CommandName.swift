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
        for byte in bytes {
            let lower = (UInt8(ascii: "A")...UInt8(ascii: "Z")).contains(byte) ? byte | 0x20 : byte
            words = (words.0 << 8 | words.1 >> 56, words.1 << 8 | words.2 >> 56, words.2 << 8 | UInt64(lower))
        }
        count = bytes.count
    }

    static func == (left: Self, right: Self) -> Bool { left.count == right.count && left.words == right.words }
}
