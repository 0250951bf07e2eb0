import TorcModel

/// The head of a `TableEntry`: two words and a checksum, and 12 more bytes where something does not fit. In memory only.
///
///     first    bits 0-15 `BlockOwner`, 16-21 flags, 22-63 the low 42 bits of the time stamp
///     second   the version; of a short one bits 32-39 are the length of the value and 56-63 that of the key
///     checksum the low 32 bits of the entry's `EntryHash.sum`, taken when it was put
///     third    of a long one: bits 0-16 length of the key, 17-32 of the value, 33-34 flags, 42-63 the rest of the time stamp
///     hash     of a long one: the high 32 bits of that hash, so that replacing the entry need not hash it again
///
/// Behind it come the key; the value, or the address of a shared one's `Content`; the expiry, 8 bytes, if there is one; the batch that
/// changed it last, 5, unless that is 0.
///
/// An entry is short with key and value below 256 bytes, an epoch below 2^16, a sequence below 2^32, until the year 2109.
struct EntryForm {
    private static var expiryFlag: UInt64 { 1 << 16 }
    private static var longFlag: UInt64 { 1 << 17 }
    private static var collectionFlag: UInt64 { 1 << 18 }
    private static var batchFlag: UInt64 { 1 << 19 }
    static var recencyFlag: UInt64 { 1 << 20 }
    private static var sharedFlag: UInt64 { 1 << 33 }
    private static var removalFlag: UInt64 { 1 << 34 }
    /// The bits of a short one's version that have the lengths.
    private static var lentBits: UInt64 { 0xFF00_00FF_0000_0000 }

    private let first: UInt64
    /// Without the lengths; of a short one 0.
    private let third: UInt64
    let version: Version
    let keyCount: Int
    /// Of what is in the place of the value.
    let valueCount: Int

    @inline(__always)
    init(at base: UnsafeMutableRawPointer) {
        first = base.loadUnaligned(as: UInt64.self)
        let second = base.loadUnaligned(fromByteOffset: 8, as: UInt64.self)
        if _fastPath(first & Self.longFlag == 0) {
            version = Version(rawValue: second & ~Self.lentBits)
            (keyCount, valueCount, third) = (Int(second >> 56), Int(second >> 32 & 0xFF), 0)
        } else {
            let word = base.loadUnaligned(fromByteOffset: 20, as: UInt64.self)
            version = Version(rawValue: second)
            (keyCount, valueCount, third) = (Int(word & 0x1_FFFF), Int(word >> 17 & 0xFFFF), word & ~0x1_FFFF_FFFF)
        }
    }

    @inline(__always)
    init(of view: EntryView, isRemoval: Bool, slot: UInt16, hasBatch: Bool) {
        let isShared = view.value.count > UInt16.max || view.hasDigest
        let time = view.timestamp.milliseconds
        version = view.version
        keyCount = view.key.count
        valueCount = isShared ? 8 : view.value.count
        third = (time >> 42) << 42 | (isShared ? Self.sharedFlag : 0) | (isRemoval ? Self.removalFlag : 0)
        let isLong = third | version.rawValue & Self.lentBits != 0 || keyCount | valueCount > 0xFF
        var flags = (view.expiry == nil ? 0 : Self.expiryFlag) | (view.isCollection ? Self.collectionFlag : 0)
        flags |= (isLong ? Self.longFlag : 0) | (hasBatch ? Self.batchFlag : 0)
        first = BlockOwner(entryOf: slot).bits | flags | time << 22
    }

    /// Writes the bytes before `keyStart`, except the checksum and the hash.
    @inline(__always)
    func write(to base: UnsafeMutableRawPointer) {
        let (key, value) = (UInt64(truncatingIfNeeded: keyCount), UInt64(truncatingIfNeeded: valueCount))
        base.storeBytes(of: first, as: UInt64.self)
        if isLong {
            base.storeBytes(of: version.rawValue, toByteOffset: 8, as: UInt64.self)
            base.storeBytes(of: third | key | value << 17, toByteOffset: 20, as: UInt64.self)
        } else {
            base.storeBytes(of: version.rawValue | key << 56 | value << 32, toByteOffset: 8, as: UInt64.self)
        }
    }

    /// Whether both are short, and all that follows the head lies at the same places; of entries of one key.
    @inline(__always)
    func isShort(like other: EntryForm) -> Bool {
        (first | other.first) & Self.longFlag == 0 && (first ^ other.first) & (Self.expiryFlag | Self.batchFlag) == 0
            && valueCount == other.valueCount
    }

    var isLong: Bool { first & Self.longFlag != 0 }
    var expires: Bool { first & Self.expiryFlag != 0 }
    var isCollection: Bool { first & Self.collectionFlag != 0 }
    var hasBatch: Bool { first & Self.batchFlag != 0 }
    var isShared: Bool { third & Self.sharedFlag != 0 }
    var isRemoval: Bool { third & Self.removalFlag != 0 }
    var timestamp: Timestamp { Timestamp(milliseconds: first >> 22 | (third >> 42) << 42) }

    static var checksumStart: Int { 16 }
    static var hashStart: Int { 28 }
    var keyStart: Int { 20 &+ 12 &* bit(Self.longFlag) }
    var valueStart: Int { keyStart &+ keyCount }
    var expiryStart: Int { valueStart &+ valueCount }
    var batchStart: Int { expiryStart &+ 8 &* bit(Self.expiryFlag) }
    /// Of the whole entry.
    var bytes: Int { batchStart &+ 5 &* bit(Self.batchFlag) }

    /// 0 or 1, without a branch.
    @inline(__always)
    private func bit(_ flag: UInt64) -> Int { Int(truncatingIfNeeded: first &>> flag.trailingZeroBitCount & 1) }
}
