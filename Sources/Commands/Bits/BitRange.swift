import TorcEngine
import TorcRedis

/// The range of BITCOUNT or BITPOS. Both ends are included, and negative ones count from the end of the string.
struct BitRange {
    private var first: Int = 0
    /// Nil: up to the end, after which the string is taken to go on with zeros.
    private var last: Int?
    private var isInBits: Bool = false

    /// - Returns: nil if the range is empty whatever the string.
    init?(ofCount context: Context) throws(RedisFault) {
        guard context.count > 2 else { return }
        guard context.count == 4 || context.count == 5 else { throw .syntax }
        first = try context.integer(2)
        let last: Int = try context.integer(3)
        if first < 0, last < 0, first > last { return nil }
        self.last = last
        if context.count == 5 { isInBits = try Self.meansBits(context[4]) }
    }

    init(ofPosition context: Context) throws(RedisFault) {
        guard context.count <= 6 else { throw .syntax }
        if context.count > 3 { first = try context.integer(3) }
        if context.count > 5 { isInBits = try Self.meansBits(context[5]) }
        if context.count > 4 { last = try context.integer(4) }
    }

    private static func meansBits(_ word: Bytes) throws(RedisFault) -> Bool {
        guard word.means("bit") || word.means("byte") else { throw .syntax }
        return word.count == 3
    }

    func countOnes(in string: DraftEntry, _ context: Context) throws(RedisFault) -> Int {
        guard let bits = bits(among: string.stringCount) else { return 0 }
        var count: Int = 0
        try context.forEachPiece(of: string, in: Self.bytes(of: bits)) { piece, offset in
            count += Self.countOnes(in: piece)
            // Only the first and the last byte can have bits outside the range.
            for index in stride(from: 0, to: piece.count, by: max(1, piece.count - 1)) {
                count -= (piece[index] & ~Self.mask(offset + index, bits)).nonzeroBitCount
            }
            return true
        }
        return count
    }

    private static func countOnes(in piece: Bytes) -> Int {
        var count: Int = 0
        for index in stride(from: 0, to: piece.count & ~7, by: 8) {
            count += piece.loadUnaligned(fromByteOffset: index, as: UInt64.self).nonzeroBitCount
        }
        return piece[(piece.count & ~7)...].reduce(count) { $0 + $1.nonzeroBitCount }
    }

    /// - Returns: -1 if there is no such bit.
    func position(ofOne isOne: Bool, in string: DraftEntry, _ context: Context) throws(RedisFault) -> Int {
        guard let bits = bits(among: string.stringCount) else { return -1 }
        let skipped: UInt8 = isOne ? 0 : 0xFF
        var position: Int?
        try context.forEachPiece(of: string, in: Self.bytes(of: bits)) { piece, offset in
            for index in piece.indices where piece[index] != skipped {
                guard case let found = (piece[index] ^ skipped) & Self.mask(offset + index, bits), found != 0 else { continue }
                position = (offset + index) * 8 + found.leadingZeroBitCount
                return false
            }
            return true
        }
        return position ?? (isOne || last != nil ? -1 : string.stringCount * 8)
    }

    private static func bytes(of bits: ClosedRange<Int>) -> Range<Int> { bits.lowerBound / 8..<bits.upperBound / 8 + 1 }

    private func bits(among byteCount: Int) -> ClosedRange<Int>? {
        let count: Int = isInBits ? byteCount * 8 : byteCount
        let range: Range<Int> = Range(first: first, last: max(last ?? -1, -count), among: count)
        guard !range.isEmpty else { return nil }
        return isInBits ? ClosedRange(range) : (range.lowerBound * 8)...(range.upperBound * 8 - 1)
    }

    private static func mask(_ index: Int, _ bits: ClosedRange<Int>) -> UInt8 {
        var mask: UInt8 = 0xFF
        if index == bits.lowerBound / 8 { mask &= 0xFF >> UInt8(bits.lowerBound % 8) }
        if index == bits.upperBound / 8 { mask &= 0xFF << UInt8(7 - bits.upperBound % 8) }
        return mask
    }
}
