import TorcBase

/// A `LogEntry.Change` in its wire format, read in place. Most log entries hold their changes this way, so that the primary, the
/// links and the disk only copy bytes. Entries with patches are sent as `CompactChanges`.
///
/// Invariant: the bytes are a whole, valid change with small values only (`measure`).
struct PackedChanges {
    typealias Bytes = UnsafeRawBufferPointer

    /// The first byte of a change. On the wire and on disk: do not change.
    enum Kind: UInt8 {
        case set = 1
        case delete = 2
        case nothing = 3
        case several = 4
        case setDigested = 5
        case setCollection = 6
        /// Among several changes: a slot (2 bytes) follows, and then the change in that slot.
        case inSlot = 7
        /// As `set` and `setCollection`, with a `Patch` in the place of the value. Only packed changes have them.
        case patch = 8
        case patchCollection = 9
        /// As `several`, in the form of `CompactChanges`. No entry holds its changes that way.
        case compact = 10

        var isPatch: Bool { self == .patch || self == .patchCollection }
        var isOfCollection: Bool { self == .setCollection || self == .patchCollection }
    }

    /// The key of the entry, which a single change applies to.
    let key: Bytes
    let bytes: Bytes

    var isSeveral: Bool { bytes[0] == Kind.several.rawValue }
    var count: Int { isSeveral ? Self.length(in: bytes, at: 1) : 1 }

    /// Visits the changes in order until `body` returns false, those that change nothing too.
    @inline(__always)
    func forEach(_ body: (ChangeView) -> Bool) {
        var offset: Int = isSeveral ? 5 : 0
        for _ in 0..<count {
            let key: Bytes = isSeveral ? field(at: &offset) : key
            guard body(change(of: key, at: &offset)) else { return }
        }
    }

    @inline(__always)
    private func change(of key: Bytes, at offset: inout Int) -> ChangeView {
        let slot: Slot? = bytes[offset] == Kind.inSlot.rawValue ? Self.slot(in: bytes, at: &offset) : nil
        var view: ChangeView = unplacedChange(of: key, at: &offset)
        view.slot = slot
        return view
    }

    @inline(__always)
    private static func slot(in bytes: Bytes, at offset: inout Int) -> Slot? {
        offset += 3
        return Slot(Int(bytes.loadUnaligned(fromByteOffset: offset - 2, as: UInt16.self).littleEndian))
    }

    @inline(__always)
    private func unplacedChange(of key: Bytes, at offset: inout Int) -> ChangeView {
        let kind: UInt8 = bytes[offset]
        offset += 1
        guard kind != Kind.delete.rawValue, kind != Kind.nothing.rawValue else {
            return kind == Kind.delete.rawValue ? ChangeView(key: key) : ChangeView(unchanged: key)
        }
        var expiry: Timestamp?
        if bytes[offset] != 0 {
            expiry = Timestamp(milliseconds: bytes.loadUnaligned(fromByteOffset: offset + 1, as: UInt64.self).littleEndian)
            offset += 8
        }
        offset += 1
        var view: ChangeView = ChangeView(key: key, value: field(at: &offset), expiry: expiry)
        view.isCollection = kind == Kind.setCollection.rawValue || kind == Kind.patchCollection.rawValue
        view.isPatch = kind >= Kind.patch.rawValue
        return view
    }

    @inline(__always)
    private func field(at offset: inout Int) -> Bytes {
        let start: Int = offset + 4
        offset = start + Self.length(in: bytes, at: offset)
        return Bytes(rebasing: bytes[start..<offset])
    }

    @inline(__always)
    private static func length(in bytes: Bytes, at offset: Int) -> Int {
        Int(bytes.loadUnaligned(fromByteOffset: offset, as: UInt32.self).littleEndian)
    }

    // MARK: What can be packed

    /// Of one value among several. Larger ones are shared, not copied.
    static let valueBytesMax: Int = Limits.largeValueBytes - 1
    /// Longer lists are sorted, and searched by halves.
    static let countMax: Int = Limits.batchWritesMax

    /// Checks the change at the start of untrusted bytes.
    /// - Returns: its length, its `LogEntry.Change.size` and whether it has patches; nil if it is damaged or cannot be packed.
    static func measure(_ bytes: Bytes) -> (length: Int, size: Int, hasPatches: Bool)? {
        var (offset, hasPatches): (Int, Bool) = (0, false)
        guard bytes.first == Kind.several.rawValue else {
            let size: Int? = skipChange(in: bytes, at: &offset, valueMax: LogEntry.smallValueBytesMax, &hasPatches)
            return size.map { (offset, $0, hasPatches) }
        }
        guard bytes.count >= 5, case let count = length(in: bytes, at: 1), count <= countMax else { return nil }
        var size: Int = 0
        offset = 5
        for _ in 0..<count {
            guard let key = skipField(in: bytes, at: &offset, max: Limits.nameBytesMax), skipSlot(in: bytes, at: &offset),
                let value = skipChange(in: bytes, at: &offset, valueMax: valueBytesMax, &hasPatches)
            else { return nil }
            size += key + value + LogEntry.Change.bytesPerKey
        }
        return (offset, size, hasPatches)
    }

    private static func skipSlot(in bytes: Bytes, at offset: inout Int) -> Bool {
        guard offset < bytes.count, bytes[offset] == Kind.inSlot.rawValue else { return true }
        return bytes.count - offset >= 3 && slot(in: bytes, at: &offset) != nil
    }

    /// - Returns: the length of its value.
    private static func skipChange(in bytes: Bytes, at offset: inout Int, valueMax: Int, _ hasPatches: inout Bool) -> Int? {
        guard offset < bytes.count, let kind = Kind(rawValue: bytes[offset]) else { return nil }
        offset += 1
        switch kind {
        case .delete, .nothing: return 0
        case .several, .setDigested, .inSlot, .compact: return nil
        case .set, .setCollection, .patch, .patchCollection:
            hasPatches = hasPatches || kind.isPatch
            guard offset < bytes.count, bytes[offset] <= 1 else { return nil }
            offset += bytes[offset] == 0 ? 1 : 9
            return skipField(in: bytes, at: &offset, max: valueMax)
        }
    }

    private static func skipField(in bytes: Bytes, at offset: inout Int, max: Int) -> Int? {
        guard bytes.count - offset >= 4, case let count = length(in: bytes, at: offset), count <= max,
            bytes.count - offset - 4 >= count
        else { return nil }
        offset += 4 + count
        return count
    }
}
