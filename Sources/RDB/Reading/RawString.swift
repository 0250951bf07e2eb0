import TorcBase

/// A string as Redis stores it: either its bytes, which stay in the input, or the integer that it spells.
enum RawString {
    case bytes(UnsafeRawBufferPointer)
    case integer(Int64)

    /// The longest score that the text encoding of a sorted set can hold.
    private static let scoreBytesMax: Int = 255

    /// An upper bound on its length.
    var countMax: Int {
        guard case .bytes(let bytes) = self else { return 1 + Digits.countMax }
        return bytes.count
    }

    func withBytes<Result>(_ body: (UnsafeRawBufferPointer) -> Result) -> Result {
        switch self {
        case .bytes(let bytes): return body(bytes)
        case .integer(let number):
            var text: String = String(number)
            return text.withUTF8 { body(UnsafeRawBufferPointer($0)) }
        }
    }

    func score() throws(RDBError) -> Double {
        if case .integer(let number) = self { return Double(number) }
        guard countMax <= Self.scoreBytesMax, let score = withBytes({ Double(String(decoding: $0, as: UTF8.self)) }) else {
            throw .damaged("a score is not a number")
        }
        return score
    }
}
