import TorcBase

/// Redis's checksum: CRC-64 with the Jones polynomial, reflected, starting from 0.
enum CRC64 {
    private static let polynomial: UInt64 = 0x95AC_9329_AC4B_C9B5

    /// Eight rows of 256 for slicing-by-8. Row `n` has the checksum of each byte followed by `n` zero bytes.
    private static let table: [UInt64] = {
        var table: [UInt64] = (0..<256).map { byte in
            (0..<8).reduce(byte) { crc, _ in crc & 1 == 0 ? crc >> 1 : crc >> 1 ^ polynomial }
        }
        for index in 0..<7 * 256 { table.append(table[index] >> 8 ^ table[Int(table[index] & 0xFF)]) }
        return table
    }()

    static func checksum(of bytes: UnsafeRawBufferPointer) -> UInt64 { checksum(of: bytes, after: 0) }

    /// - Parameter earlier: the checksum of what precedes the bytes.
    static func checksum(of bytes: UnsafeRawBufferPointer, after earlier: UInt64) -> UInt64 {
        table.withUnsafeBufferPointer { table in
            func entry(_ row: Int, _ byte: UInt64) -> UInt64 { table[row &* 256 &+ Int(truncatingIfNeeded: byte & 0xFF)] }
            var (crc, offset): (UInt64, Int) = (earlier, 0)
            while bytes.count - offset >= 8 {
                let word: UInt64 = crc ^ bytes.littleEndian(at: offset)
                crc = entry(7, word) ^ entry(6, word >> 8) ^ entry(5, word >> 16) ^ entry(4, word >> 24)
                crc ^= entry(3, word >> 32) ^ entry(2, word >> 40) ^ entry(1, word >> 48) ^ entry(0, word >> 56)
                offset += 8
            }
            for byte in bytes[offset...] { crc = crc >> 8 ^ entry(0, crc ^ UInt64(byte)) }
            return crc
        }
    }
}
