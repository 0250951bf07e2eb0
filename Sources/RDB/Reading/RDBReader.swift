import CTorcLZF
import TorcBase

/// Decodes values from untrusted bytes. This file has the lengths and strings of which every encoding is made.
///
/// Invariants:
/// - Memory is charged to the budget before it is allocated.
/// - Nothing is allocated for a count. Each round of a loop consumes input, so a false count ends in `truncated`.
struct RDBReader: ~Copyable {
    /// The longest back reference of LZF turns 3 bytes into 264.
    private static var compressionRatioMax: Int { 88 }

    var input: ByteCursor
    let version: RDBVersion
    var stringBytesMax: Int = Limits.valueBytesMax
    /// Those of the file, by id.
    var templates: [UInt64: HashTemplate] = [:]
    private var budget: Int
    /// Holds the latest compressed string.
    private var decompressed: UnsafeMutableRawPointer?

    init(_ bytes: UnsafeRawBufferPointer, version: RDBVersion, bytesMax: Int) {
        input = ByteCursor(bytes)
        self.version = version
        budget = bytesMax
    }

    deinit { decompressed?.deallocate() }

    mutating func charge(_ bytes: Int) throws(RDBError) {
        guard bytes <= budget else { throw .tooLarge }
        budget -= bytes
    }

    // MARK: Lengths

    /// Any number in the encoding of lengths.
    mutating func number() throws(RDBError) -> UInt64 { try number(startingWith: input.byte()) }

    /// The number of items or bytes that follow.
    mutating func count() throws(RDBError) -> Int {
        let count: UInt64 = try number()
        guard count <= input.remaining else { throw .truncated }
        return Int(count)
    }

    private mutating func number(startingWith first: UInt8) throws(RDBError) -> UInt64 {
        switch first {
        case 0x00...0x3F: return UInt64(first)
        case 0x40...0x7F: return try UInt64(first & 0x3F) << 8 | UInt64(input.byte())
        case 0x80: return try UInt64(input.bigEndian(UInt32.self))
        case 0x81: return try input.bigEndian(UInt64.self)
        default: throw .damaged("a length has an unknown encoding")
        }
    }

    // MARK: Strings

    /// The result is valid until the next string is read.
    mutating func string() throws(RDBError) -> RawString {
        switch try input.byte() {
        case 0xC0: return .integer(try input.signed(width: 1))
        case 0xC1: return .integer(try input.signed(width: 2))
        case 0xC2: return .integer(try input.signed(width: 4))
        case 0xC3: return .bytes(try decompress())
        case let first:
            let count: UInt64 = try number(startingWith: first)
            return .bytes(try input.bytes(Int(clamping: count)))
        }
    }

    /// A string that holds a binary structure. The result is valid until the next string is read.
    mutating func blob() throws(RDBError) -> UnsafeRawBufferPointer {
        guard case .bytes(let bytes) = try string() else { throw .damaged("an integer stands in place of a structure") }
        return bytes
    }

    mutating func copyOfString() throws(RDBError) -> [UInt8] {
        let string: RawString = try string()
        try charge(for: string)
        return string.withBytes { Array($0) }
    }

    mutating func append(_ string: RawString, to strings: inout RDBStrings) throws(RDBError) {
        try charge(for: string)
        string.withBytes { strings.append($0) }
    }

    private mutating func charge(for string: RawString) throws(RDBError) {
        guard string.countMax <= stringBytesMax else { throw .stringTooLong }
        try charge(string.countMax + MemoryLayout<Int>.size)
    }

    private mutating func decompress() throws(RDBError) -> UnsafeRawBufferPointer {
        let (storedCount, plainCount): (Int, UInt64) = (try count(), try number())
        let stored: UnsafeRawBufferPointer = try input.bytes(storedCount)
        // This also keeps empty input from liblzf, which reads the first byte unchecked.
        guard plainCount > 0, plainCount <= storedCount * Self.compressionRatioMax,
            let storedSize = UInt32(exactly: storedCount), let plainSize = UInt32(exactly: plainCount)
        else { throw .damaged("a compressed string has an impossible length") }
        try charge(Int(plainSize))
        decompressed?.deallocate()
        decompressed = .allocate(byteCount: Int(plainSize), alignment: 1)
        guard lzf_decompress(stored.baseAddress, storedSize, decompressed, plainSize) == plainSize else {
            throw .damaged("a compressed string is invalid")
        }
        return UnsafeRawBufferPointer(start: decompressed, count: Int(plainSize))
    }
}
