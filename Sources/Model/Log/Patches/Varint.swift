/// Unsigned LEB128: seven bits to a byte, the lowest first. The top bit says that another byte follows.
package enum Varint {
    package static var bytesMax: Int { 10 }

    /// How many bytes the number takes.
    @inline(__always)
    package static func count(of number: UInt64) -> Int { (70 - (number | 1).leadingZeroBitCount) / 7 }

    /// Moves `offset` behind the number. Returns nil if it is cut off or too long.
    @inline(__always)
    package static func read(_ bytes: UnsafeRawBufferPointer, at offset: inout Int) -> UInt64? {
        var (number, shift): (UInt64, UInt64) = (0, 0)
        while offset < bytes.count, shift < 64 {
            let byte: UInt8 = bytes[offset]
            offset += 1
            number |= UInt64(byte & 0x7F) &<< shift
            if byte < 0x80 { return number }
            shift += 7
        }
        return nil
    }

    /// Moves `target` behind the number.
    @inline(__always)
    package static func write(_ number: UInt64, to target: inout UnsafeMutableRawPointer) {
        var rest: UInt64 = number
        while rest >= 0x80 {
            target.pack(UInt8(truncatingIfNeeded: rest) | 0x80)
            rest >>= 7
        }
        target.pack(UInt8(rest))
    }
}
