import TorcBase
import TorcModel

/// Carries a draft's changes over to a later draft of the same shard. Their keys must stay locked in between.
///
/// The packed form is on disk, in a `Vote`: do not change it. Each change has its slot (2), its flags (1), its expiry in
/// milliseconds (8), and its name and value behind their lengths (4).
extension Draft {
    private struct Flags: OptionSet {
        let rawValue: UInt8

        static var exists: Flags { Flags(rawValue: 1) }
        static var isCollection: Flags { Flags(rawValue: 2) }
        static var expires: Flags { Flags(rawValue: 4) }
        static var isQuiet: Flags { Flags(rawValue: 8) }
        static var wasShortLived: Flags { Flags(rawValue: 16) }
        /// Only the expiry of a string changes. Its value is left out.
        static var keepsValue: Flags { Flags(rawValue: 32) }
    }

    private static let packedHeadBytes: Int = 19

    /// An upper bound of the size of `packedChanges`.
    package var packedBytes: Int {
        var bytes: Int = changedBytes
        if hasBases { forEachChanged { if Self.keepsValue($0) { bytes -= $0.bytes.count } } }
        return bytes
    }

    /// True for a string of `patchBytesMin` or more that still has its stored value.
    private static func keepsValue(_ entry: DraftEntry) -> Bool {
        let base: UnsafeRawBufferPointer = entry.cell.pointee.base
        return !base.isEmpty && base.baseAddress == entry.bytes.baseAddress && base.count == entry.bytes.count
            && entry.kind == .plain && entry.database != nil
    }

    package var packedChanges: [UInt8] {
        var writer: ByteWriter = ByteWriter(reserving: packedBytes)
        forEachChanged { entry in
            let flags: Flags = Self.flags(of: entry)
            let value: UnsafeRawBufferPointer =
                flags.contains(.keepsValue) ? UnsafeRawBufferPointer(start: nil, count: 0) : entry.bytes
            writer.pack(count: Self.packedHeadBytes + entry.name.count + value.count) {
                $0.pack(entry.slot.rawValue)
                $0.pack(flags.rawValue)
                $0.pack(entry.expiry?.milliseconds ?? 0)
                $0.pack(field: entry.name)
                $0.pack(field: value)
            }
        }
        return writer.bytes
    }

    private static func flags(of entry: DraftEntry) -> Flags {
        guard entry.isThere else { return entry.cell.pointee.wasOwnRemoved ? .wasShortLived : Flags() }
        var flags: Flags = .exists
        if entry.kind == .collection { flags.insert(.isCollection) }
        if entry.expiry != nil { flags.insert(.expires) }
        if entry.cell.pointee.state.isQuiet { flags.insert(.isQuiet) }
        if keepsValue(entry) { flags.insert(.keepsValue) }
        return flags
    }

    /// - Parameter mayRead: whether a record can be read without a disk, so that its change can be logged as a patch.
    /// - Returns: false if the bytes are malformed.
    /// - Precondition: `patchBytesMin` is at most that of the draft that has packed them.
    package func make(packed changes: [UInt8], mayRead: (UnsafeRawBufferPointer, Slot) -> Bool) -> Bool {
        var reader: ByteReader = ByteReader(changes)
        while !reader.isAtEnd {
            guard let slot: Slot = try? reader.read(), let flags = (try? reader.readUInt8()).map(Flags.init),
                let expiry = try? reader.readUInt64(), let name = try? reader.readRange(max: Limits.nameBytesMax),
                let value = try? reader.readRange(max: Limits.valueBytesMax)
            else { return false }
            changes.withUnsafeBytes { bytes in
                let name: UnsafeRawBufferPointer = UnsafeRawBufferPointer(rebasing: bytes[name])
                let isRead: Bool =
                    !flags.isDisjoint(with: [.isQuiet, .keepsValue]) || value.count >= patchBytesMin && mayRead(name, slot)
                change(
                    isRead ? entry(name, in: slot) : unread(name, in: slot), to: UnsafeRawBufferPointer(rebasing: bytes[value]),
                    expiry: flags.contains(.expires) ? Timestamp(milliseconds: expiry) : nil, flags)
            }
        }
        return true
    }

    private func change(_ entry: DraftEntry, to value: UnsafeRawBufferPointer, expiry: Timestamp?, _ flags: Flags) {
        guard flags.contains(.exists) else {
            remove(entry)
            if flags.contains(.wasShortLived) { (entry.cell.pointee.wasOwnRemoved, hasRemovedOwn) = (true, true) }
            return
        }
        guard !flags.contains(.keepsValue) else { return keepValue(of: entry, expiry: expiry) }
        if flags.contains(.isQuiet) { beginQuietChanges() }
        defer { endQuietChanges() }
        guard flags.contains(.isCollection) || value.count < Limits.largeValueBytes else {
            return put(Content(digesting: Array(value)), expiry: expiry, at: entry)
        }
        edit(entry, as: flags.contains(.isCollection) ? .collection : .plain, count: value.count).copyMemory(from: value)
        setExpiry(expiry, of: entry)
    }

    private func keepValue(of entry: DraftEntry, expiry: Timestamp?) {
        guard !entry.isThere else { return setExpiry(expiry, of: entry) }
        // Its old expiry has passed since the vote.
        let stored: UnsafeRawBufferPointer = entry.cell.pointee.base
        if !stored.isEmpty { put(Content(digesting: Array(stored)), expiry: expiry, at: entry) }
    }
}
