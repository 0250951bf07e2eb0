/// The packed list of Redis 7, and of streams since Redis 5.
///
///     4   the size in bytes
///     2   the number of elements, or 65535 if they have to be counted
///         each element: its encoding, its data, and the size of these two for reading backwards
///     1   0xFF
struct Listpack: PackedList {
    static let headerBytes: Int = 6
    static let end: UInt8 = 0xFF
    private static let backLengthBytesMax: Int = 5

    private var input: ByteCursor
    private let size: Int
    private let declaredCount: UInt16
    private var seen: Int = 0

    init(_ bytes: UnsafeRawBufferPointer) throws(RDBError) {
        (input, size) = (ByteCursor(bytes), bytes.count)
        guard try input.littleEndian(UInt32.self) == size else { throw .damaged("a listpack has the wrong size") }
        declaredCount = try input.littleEndian(UInt16.self)
    }

    mutating func next() throws(RDBError) -> RawString? {
        let start: Int = input.offset
        let encoding: UInt8 = try input.byte()
        guard encoding != Self.end else {
            guard input.remaining == 0, declaredCount == .max || declaredCount == seen else {
                throw .damaged("a listpack has the wrong number of elements")
            }
            return nil
        }
        let element: RawString = try element(encoding)
        try checkBackLength(input.offset - start)
        seen += 1
        return element
    }

    mutating func integer() throws(RDBError) -> Int64 {
        guard case .integer(let number) = try required() else { throw .damaged("a listpack has a string in place of an integer") }
        return number
    }

    /// An integer that counts things in this listpack.
    mutating func count() throws(RDBError) -> Int {
        let count: Int64 = try integer()
        guard count >= 0, count <= size else { throw .damaged("a listpack has an impossible count") }
        return Int(count)
    }

    private mutating func element(_ encoding: UInt8) throws(RDBError) -> RawString {
        switch encoding {
        case 0x00...0x7F: return .integer(Int64(encoding))
        case 0x80...0xBF: return .bytes(try input.bytes(Int(encoding & 0x3F)))
        case 0xC0...0xDF:
            let bits: Int64 = try Int64(encoding & 0x1F) << 8 | Int64(input.byte())
            return .integer(bits < 4_096 ? bits : bits - 8_192)
        case 0xE0...0xEF: return .bytes(try input.bytes(Int(encoding & 0x0F) << 8 | Int(input.byte())))
        case 0xF0: return .bytes(try input.bytes(Int(input.littleEndian(UInt32.self))))
        case 0xF1...0xF3: return .integer(try input.signed(width: Int(encoding - 0xF1) + 2))
        case 0xF4: return .integer(try input.signed(width: 8))
        default: throw .damaged("a listpack element has an unknown encoding")
        }
    }

    /// Releases disagree on the width of three sizes (see `ListpackForm`), so this reads until the bytes add up to the size.
    private mutating func checkBackLength(_ size: Int) throws(RDBError) {
        var stored: Int = 0
        for _ in 0..<Self.backLengthBytesMax where stored < size { stored = try stored << 7 | Int(input.byte() & 0x7F) }
        guard stored == size else { throw .damaged("a listpack element has the wrong size") }
    }
}
