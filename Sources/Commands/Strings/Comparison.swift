import CTorcXXHash
import TorcBase
import TorcEngine
import TorcRedis

/// A condition on a string's present value: the options IFEQ, IFNE, IFDEQ and IFDNE of SET and DELEX.
struct Comparison: Equatable {
    private static let digestLength: Int = 16

    let wantsEqual: Bool
    let usesDigest: Bool
    /// The argument that has the value or digest.
    let index: Int

    init(equalTo index: Int) { (wantsEqual, usesDigest, self.index) = (true, false, index) }

    init?(option word: Bytes, operand index: Int) {
        wantsEqual = word.means("ifeq") || word.means("ifdeq")
        guard wantsEqual || word.means("ifne") || word.means("ifdne") else { return nil }
        (usesDigest, self.index) = (word.count == 5, index)
    }

    /// A missing key differs from every value.
    func holds(for entry: DraftEntry, in context: Context) throws(RedisFault) -> Bool {
        guard entry.isThere else { return !wantsEqual }
        guard !entry.isOfOtherType else { throw .wrongType }
        let operand: Bytes = context[index]
        guard usesDigest else {
            guard entry.stringCount == operand.count else { return !wantsEqual }
            try context.expect(copyOf: operand.count)
            try context.spend(bytes: operand.count)
            return try context.withBytes(of: entry, in: 0..<operand.count) { $0.order(to: operand) == 0 } == wantsEqual
        }
        guard operand.count == Self.digestLength else { throw RedisFault("ERR must be exactly 16 hexadecimal characters") }
        let digest: Bytes = try Self.digest(of: entry, in: context)
        return digest.elementsEqual(operand) { $0 == $1 || $0 >= UInt8(ascii: "a") && $0 == $1 | 0x20 } == wantsEqual
    }

    /// XXH3 with 64 bits, in lowercase hexadecimal.
    static func digest(of entry: DraftEntry, in context: Context) throws(RedisFault) -> Bytes {
        try context.expect(copyOf: entry.stringCount)
        try context.spend(bytes: entry.stringCount)
        let hash: UInt64 = try context.withBytes(of: entry, in: 0..<entry.stringCount) { XXH3_64bits($0.baseAddress, $0.count) }
        let text: UnsafeMutableRawBufferPointer = UnsafeMutableRawBufferPointer(
            start: context.room(digestLength), count: digestLength)
        for index in text.indices { text[index] = Hex.digits[Int(hash >> (60 - 4 * index) & 0xF)] }
        return Bytes(text)
    }
}
