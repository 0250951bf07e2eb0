/// A small set of integers.
///
///     4   the width of each: 2, 4 or 8 bytes
///     4   their number
///         the integers
struct Intset: PackedList {
    private var input: ByteCursor
    private let width: Int

    init(_ bytes: UnsafeRawBufferPointer) throws(RDBError) {
        input = ByteCursor(bytes)
        width = Int(try input.littleEndian(UInt32.self))
        let count: Int = Int(try input.littleEndian(UInt32.self))
        guard [2, 4, 8].contains(width), count * width == input.remaining else { throw .damaged("an intset has the wrong size") }
    }

    mutating func next() throws(RDBError) -> RawString? { input.remaining == 0 ? nil : .integer(try input.signed(width: width)) }
}
