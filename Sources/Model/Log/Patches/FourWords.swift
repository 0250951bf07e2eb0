/// Four little-endian 16-bit words in one register, with arithmetic that carries nothing from one word into the next.
struct FourWords: Equatable {
    private static var ones: UInt64 { 0x0001_0001_0001_0001 }
    private static var topBits: UInt64 { 0x8000_8000_8000_8000 }

    private var bits: UInt64

    @inline(__always)
    init(at start: UnsafeRawPointer) { bits = start.loadUnaligned(as: UInt64.self).littleEndian }

    @inline(__always)
    func store(at start: UnsafeMutableRawPointer) { start.storeBytes(of: bits.littleEndian, as: UInt64.self) }

    @inline(__always)
    func adding(_ addend: UInt16) -> FourWords {
        let addends: UInt64 = UInt64(addend) &* Self.ones
        var sum: FourWords = self
        sum.bits = ((bits & ~Self.topBits) &+ (addends & ~Self.topBits)) ^ ((bits ^ addends) & Self.topBits)
        return sum
    }

    /// - Returns: nil unless all four words differ from `other`'s by the same amount.
    @inline(__always)
    func commonDifference(from other: FourWords) -> UInt16? {
        let difference: UInt16 = UInt16(truncatingIfNeeded: bits &- other.bits)
        return other.adding(difference) == self ? difference : nil
    }
}
