import TorcBase
import TorcModel

/// The remembered requests of one slot, as one record of the database (`StorageKey.requests`).
///
/// Every forwarded write adds a request id and drops an old one. With a record for each id, RocksDB would work harder on them than
/// on the data. So a checkpoint appends the slot's edits as one merge operand, and RocksDB applies them when it compacts or reads.
///
/// A record and an operand are both a list of edits, of which the last one for a version holds. On disk, do not change:
///
///     version (8 bytes), length (4; all ones for a delete), value
enum RequestRecord {
    typealias Bytes = UnsafeRawBufferPointer

    struct Edit {
        let version: Version
        /// Nil for a delete.
        let value: Bytes?

        var size: Int { RequestRecord.headerBytes + (value?.count ?? 0) }

        /// - Precondition: `target` has room for `size` bytes.
        func write(to target: UnsafeMutableRawPointer) {
            target.storeBytes(of: version.rawValue.littleEndian, as: UInt64.self)
            target.storeBytes(of: (value.map { UInt32($0.count) } ?? .max).littleEndian, toByteOffset: 8, as: UInt32.self)
            if let value, let start = value.baseAddress {
                (target + RequestRecord.headerBytes).copyMemory(from: start, byteCount: value.count)
            }
        }
    }

    private static let headerBytes: Int = 12

    /// The edit that starts at `offset`; nil if it is cut off.
    static func edit(in bytes: Bytes, at offset: Int) -> Edit? {
        guard bytes.count - offset >= headerBytes else { return nil }
        let version: Version = Version(rawValue: bytes.loadUnaligned(fromByteOffset: offset, as: UInt64.self).littleEndian)
        let length: UInt32 = bytes.loadUnaligned(fromByteOffset: offset + 8, as: UInt32.self).littleEndian
        guard length != .max else { return Edit(version: version, value: nil) }
        let start: Int = offset + headerBytes
        guard bytes.count - start >= length else { return nil }
        return Edit(version: version, value: Bytes(rebasing: bytes[start..<(start + Int(length))]))
    }

    /// Applies lists of edits in their order.
    /// - Returns: the requests that are left, by ascending version; nil if a list is damaged.
    static func apply(_ lists: [Bytes]) -> [Edit]? {
        // Requests are added at the end and deleted from the front, with few exceptions. A deleted one stays as a gap for a while.
        var edits: [Edit] = []
        var gaps: Int = 0
        for list in lists {
            var offset: Int = 0
            while offset < list.count {
                guard let edit = edit(in: list, at: offset) else { return nil }
                offset += edit.size
                let index: Int = index(for: edit.version, in: edits)
                if index < edits.count, edits[index].version == edit.version {
                    edits[index] = edit
                } else {
                    edits.insert(edit, at: index)
                }
                if edit.value == nil { gaps += 1 }
                // A busy slot's lists have millions of edits, of which some thousands are left at any point.
                guard gaps > edits.count / 2 + 64 else { continue }
                edits.removeAll { $0.value == nil }
                gaps = 0
            }
        }
        if gaps > 0 { edits.removeAll { $0.value == nil } }
        return edits
    }

    /// The index of the first edit that is not before `version`.
    private static func index(for version: Version, in edits: [Edit]) -> Int {
        guard let last = edits.last, last.version >= version else { return edits.count }
        return edits.indices.partition { edits[$0].version < version }
    }
}
