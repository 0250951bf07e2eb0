import TorcBase

/// Reads from a buffer that it does not own, and checks every length against what is left.
struct ByteCursor {
    private let buffer: UnsafeRawBufferPointer
    private(set) var offset: Int = 0

    init(_ buffer: UnsafeRawBufferPointer) { self.buffer = buffer }

    var remaining: Int { buffer.count - offset }

    mutating func bytes(_ count: Int) throws(RDBError) -> UnsafeRawBufferPointer {
        guard count >= 0, count <= remaining else { throw .truncated }
        defer { offset += count }
        return UnsafeRawBufferPointer(start: buffer.baseAddress?.advanced(by: offset), count: count)
    }

    mutating func skip(_ count: Int) throws(RDBError) { _ = try bytes(count) }

    mutating func byte() throws(RDBError) -> UInt8 { try bytes(1)[0] }

    mutating func littleEndian<Integer: FixedWidthInteger>(_: Integer.Type) throws(RDBError) -> Integer {
        try bytes(MemoryLayout<Integer>.size).littleEndian(at: 0)
    }

    mutating func bigEndian<Integer: FixedWidthInteger>(_ type: Integer.Type) throws(RDBError) -> Integer {
        try littleEndian(type).byteSwapped
    }

    /// A little-endian integer in two's complement.
    /// - Parameter width: 1 to 8 bytes.
    mutating func signed(width: Int) throws(RDBError) -> Int64 {
        var number: Int64 = 0
        for byte in try bytes(width).reversed() { number = number << 8 | Int64(byte) }
        let unused: Int = 64 - 8 * width
        return (number << unused) >> unused
    }
}
