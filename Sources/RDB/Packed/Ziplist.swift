/// The packed list of Redis 2.6 to 6.2.
///
///     4   the size in bytes
///     4   the offset of the last element
///     2   the number of elements, or 65535 if they have to be counted
///         each element: the size of the one before it, its encoding, its data
///     1   0xFF
struct Ziplist: PackedList {
    private var input: ByteCursor
    private let declaredCount: UInt16
    private var seen: Int = 0
    private var previousSize: Int = 0

    init(_ bytes: UnsafeRawBufferPointer) throws(RDBError) {
        input = ByteCursor(bytes)
        guard try input.littleEndian(UInt32.self) == bytes.count else { throw .damaged("a ziplist has the wrong size") }
        try input.skip(4)
        declaredCount = try input.littleEndian(UInt16.self)
    }

    mutating func next() throws(RDBError) -> RawString? {
        let start: Int = input.offset
        let first: UInt8 = try input.byte()
        guard first != 0xFF else {
            guard input.remaining == 0, declaredCount == .max || declaredCount == seen else {
                throw .damaged("a ziplist has the wrong number of elements")
            }
            return nil
        }
        let storedSize: Int = first == 0xFE ? Int(try input.littleEndian(UInt32.self)) : Int(first)
        guard storedSize == previousSize else { throw .damaged("a ziplist element has the wrong size") }
        let element: RawString = try element(input.byte())
        (seen, previousSize) = (seen + 1, input.offset - start)
        return element
    }

    private mutating func element(_ encoding: UInt8) throws(RDBError) -> RawString {
        switch encoding {
        case 0x00...0x3F: return .bytes(try input.bytes(Int(encoding)))
        case 0x40...0x7F: return .bytes(try input.bytes(Int(encoding & 0x3F) << 8 | Int(input.byte())))
        case 0x80...0xBF: return .bytes(try input.bytes(Int(input.bigEndian(UInt32.self))))
        case 0xC0: return .integer(try input.signed(width: 2))
        case 0xD0: return .integer(try input.signed(width: 4))
        case 0xE0: return .integer(try input.signed(width: 8))
        case 0xF0: return .integer(try input.signed(width: 3))
        case 0xF1...0xFD: return .integer(Int64(encoding - 0xF1))
        case 0xFE: return .integer(try input.signed(width: 1))
        default: throw .damaged("a ziplist element has an unknown encoding")
        }
    }
}
