/// Reads the portable form of a 64-bit Roaring bitmap (github.com/RoaringBitmap/RoaringFormatSpec).
///
///     8   the number of buckets; for each the upper half of its values (4) and a 32-bit bitmap:
///     4   a cookie. 12346 is followed by the number of containers (4); 12347 has that less one in its upper half, and is followed by
///         a bit for each container that holds runs
///     4   for each container: the upper 16 bits of its values, and their number less one
///     4   for each container, unless there are runs and fewer than four: its offset
///         the containers: runs (a count, then start and length less one), up to 4,096 values, or 65,536 bits
enum RoaringBitmap {
    private static var invalid: RDBError { .damaged("a bitmap has an invalid form") }

    /// The string in which GETBIT finds the same bits.
    static func string(of bytes: UnsafeRawBufferPointer, count: Int) throws(RDBError) -> [UInt8] {
        var (input, string): (ByteCursor, [UInt8]) = (ByteCursor(bytes), Array(repeating: 0, count: count))
        let buckets: UInt64 = try input.littleEndian(UInt64.self)
        if buckets > 0 {
            // No string is long enough for a value of more than 32 bits.
            guard buckets == 1, try input.littleEndian(UInt32.self) == 0 else { throw invalid }
            try read(&input) { bits throws(RDBError) in
                guard bits.upperBound / 8 < count else { throw invalid }
                for index in bits.lowerBound / 8...bits.upperBound / 8 {
                    string[index] |= 0xFF >> max(bits.lowerBound - 8 * index, 0) & 0xFF << max(8 * index + 7 - bits.upperBound, 0)
                }
            }
        }
        guard input.remaining == 0 else { throw invalid }
        return string
    }

    /// Containers and runs must ascend, so the work is bounded by the input and the string.
    private static func read(_ input: inout ByteCursor, _ set: (ClosedRange<Int>) throws(RDBError) -> Void) throws(RDBError) {
        let cookie: UInt32 = try input.littleEndian(UInt32.self)
        let hasRuns: Bool = cookie & 0xFFFF == 12_347
        guard hasRuns || cookie == 12_346 else { throw invalid }
        let count: Int = hasRuns ? Int(cookie >> 16) + 1 : Int(try input.littleEndian(UInt32.self))
        let runFlags: UnsafeRawBufferPointer = try input.bytes(hasRuns ? (count + 7) / 8 : 0)
        var heads: ByteCursor = ByteCursor(try input.bytes(4 * count))
        if !hasRuns || count >= 4 { try input.skip(4 * count) }
        var previousBase: Int = -1
        for index in 0..<count {
            let (base, size): (Int, Int) = (
                Int(try heads.littleEndian(UInt16.self)) << 16, Int(try heads.littleEndian(UInt16.self)) + 1
            )
            guard base > previousBase else { throw invalid }
            previousBase = base
            func setOne(_ value: Int) throws(RDBError) { try set(base + value...base + value) }
            if hasRuns, runFlags[index / 8] >> (index % 8) & 1 == 1 {
                var end: Int = 0
                for _ in 0..<(try input.littleEndian(UInt16.self)) {
                    let (start, more): (Int, Int) = (
                        Int(try input.littleEndian(UInt16.self)), Int(try input.littleEndian(UInt16.self))
                    )
                    guard start >= end, start + more < 1 << 16 else { throw invalid }
                    end = start + more + 1
                    try set(base + start...base + start + more)
                }
            } else if size <= 4_096 {
                for _ in 0..<size { try setOne(Int(input.littleEndian(UInt16.self))) }
            } else {
                let bits: UnsafeRawBufferPointer = try input.bytes(8_192)
                for value in 0..<(1 << 16) where bits[value / 8] >> (value % 8) & 1 == 1 { try setOne(value) }
            }
        }
    }
}
