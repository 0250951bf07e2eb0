import TorcBase
import TorcRedis

/// LCS. Of the usual table of lengths only one bit a cell is kept, clear where the length is greater than to its left. A row follows from
/// the one before by one long addition, 64 cells at a time.
enum CommonSubsequence {
    static let table: [String: Handler] = ["lcs": run]

    private static let tableBytesMax = Limits.valueBytesMax

    /// Bytes of the subsequence that are neighbours in both strings.
    private struct Match { var left, right, count: Int }

    private static func run(_ c: Context) throws(RedisFault) {
        let (left, right) = (try c.key(1), try c.key(2))
        guard !left.isOfOtherType, !right.isOfOtherType else {
            throw RedisFault("ERR The specified keys must contain string values")
        }
        var (wantsLength, wantsPlaces, withCounts, countMin, index) = (false, false, false, 0, 3)
        while index < c.count {
            if c[index].means("len") {
                wantsLength = true
            } else if c[index].means("idx") {
                wantsPlaces = true
            } else if c[index].means("withmatchlen") {
                withCounts = true
            } else if c[index].means("minmatchlen"), index + 1 < c.count {
                index += 1
                countMin = try c.integer(index)
            } else {
                throw .syntax
            }
            index += 1
        }
        guard !wantsLength || !wantsPlaces else {
            throw RedisFault("ERR If you want both the length and indexes, please just use IDX.")
        }
        let (leftBytes, rightBytes): (Bytes, Bytes) = (try c.bytes(of: left), try c.bytes(of: right))
        let matches = try matches(leftBytes, rightBytes, c)
        let length = matches.reduce(0) { $0 + $1.count }
        if wantsLength { return c.reply.integer(length) }
        guard wantsPlaces else { return c.reply.bulk(matches.reversed().flatMap { leftBytes[$0.left..<$0.left + $0.count] }) }
        c.reply.map(2)
        c.reply.bulk("matches")
        c.reply.array(matches.count { $0.count >= countMin })
        for match in matches where match.count >= countMin {
            c.reply.array(withCounts ? 3 : 2)
            for first in [match.left, match.right] {
                c.reply.array(2)
                c.reply.integer(first)
                c.reply.integer(first + match.count - 1)
            }
            if withCounts { c.reply.integer(match.count) }
        }
        c.reply.bulk("len")
        c.reply.integer(length)
    }

    /// The last one first. Of equally long subsequences it finds the one that Redis does.
    private static func matches(_ left: Bytes, _ right: Bytes, _ c: Context) throws(RedisFault) -> [Match] {
        guard !left.isEmpty, !right.isEmpty else { return [] }
        let width = (right.count + 63) / 64
        let rows = try rows(left, right, width: width, c)
        var (matches, row, column) = ([Match](), left.count - 1, right.count - 1)
        while row >= 0, column >= 0 {
            var count = 0
            while row >= 0, column >= 0, left[row] == right[column] { (row, column, count) = (row - 1, column - 1, count + 1) }
            if count > 0 {
                matches.append(Match(left: row + 1, right: column + 1, count: count))
            } else if rows[(row + 1) * width + column / 64] >> (column % 64) & 1 == 0 {
                row -= 1
            } else {
                column -= 1
            }
        }
        return matches
    }

    private static func rows(_ left: Bytes, _ right: Bytes, width: Int, _ c: Context) throws(RedisFault) -> [UInt64] {
        guard (left.count + 257) * width * 8 <= tableBytesMax else {
            throw RedisFault("ERR Insufficient memory, transient memory for LCS exceeds proto-max-bulk-len")
        }
        var columnsOfByte = [UInt64](repeating: 0, count: 256 * width)
        for (column, byte) in right.enumerated() { columnsOfByte[Int(byte) * width + column / 64] |= 1 << (column % 64) }
        var rows = [UInt64](repeating: .max, count: (left.count + 1) * width)
        for (row, byte) in left.enumerated() {
            try c.spend(1 + width / 8)
            var sum: UInt128 = 0
            for word in 0..<width {
                let (above, equal) = (rows[row * width + word], columnsOfByte[Int(byte) * width + word])
                sum = sum >> 64 + UInt128(above) + UInt128(above & equal)
                rows[(row + 1) * width + word] = UInt64(truncatingIfNeeded: sum) | above & ~equal
            }
        }
        return rows
    }
}
