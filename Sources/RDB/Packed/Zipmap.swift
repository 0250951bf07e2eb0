/// The small hash of Redis before 2.6. It yields fields and values in turn.
///
///     1   the number of pairs, or 254 if they have to be counted
///         each pair: a length, the field, a length, one byte that counts the padding, the value, the padding
///     1   0xFF
struct Zipmap: PackedList {
    /// As a length it means that the real one follows in 4 bytes.
    private static let large: UInt8 = 254

    private var input: ByteCursor
    private let declaredPairs: UInt8
    private var seen: Int = 0

    init(_ bytes: UnsafeRawBufferPointer) throws(RDBError) {
        input = ByteCursor(bytes)
        declaredPairs = try input.byte()
    }

    mutating func next() throws(RDBError) -> RawString? {
        let first: UInt8 = try input.byte()
        guard first != 0xFF else {
            guard input.remaining == 0, declaredPairs >= Self.large || 2 * Int(declaredPairs) == seen else {
                throw .damaged("a zipmap has the wrong number of elements")
            }
            return nil
        }
        let length: Int = first == Self.large ? Int(try input.littleEndian(UInt32.self)) : Int(first)
        let padding: Int = seen.isMultiple(of: 2) ? 0 : Int(try input.byte())
        let bytes: UnsafeRawBufferPointer = try input.bytes(length)
        try input.skip(padding)
        seen += 1
        return .bytes(bytes)
    }
}
