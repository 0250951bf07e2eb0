import CTorcXXHash
import TorcModel

/// Hashes of an entry and its key, equal on every machine: XXH3 over version, timestamp, expiry, key and value. A value that has a
/// digest is represented by it. The hashes are stored on disk and compared between nodes: do not change them.
package enum EntryHash {
    /// The entry's contribution to its slot's digest.
    package static func sum(of entry: Entry, key: [UInt8]) -> UInt64 { hash(entry, key, seed: 0) }

    /// Identifies the entry when copies are compared. It has 128 bits to rule out collisions.
    package static func name(of entry: Entry, key: [UInt8]) -> EntryName {
        EntryName(high: hash(entry, key, seed: 0x9E37_79B9_7F4A_7C15), low: hash(entry, key, seed: 0))
    }

    /// The same hash as `sum(of:key:)`, without copying the entry.
    package static func sum(of view: EntryView) -> UInt64 {
        if let digest = view.digest { return sum(of: view, digest: digest) }
        return hash(head(view.version, view.timestamp, view.expiry, view.isCollection), view.key, view.value, seed: 0)
    }

    @inline(never)
    private static func sum(of view: EntryView, digest: ContentDigest) -> UInt64 {
        digest.withBytes { hash(head(view.version, view.timestamp, view.expiry, false), view.key, $0, seed: 0) }
    }

    private typealias Head = (UInt64, UInt64, UInt64, UInt64)

    private static func head(_ version: Version, _ timestamp: Timestamp, _ expiry: Timestamp?, _ isCollection: Bool) -> Head {
        (
            version.rawValue.littleEndian, timestamp.milliseconds.littleEndian,
            (expiry?.milliseconds ?? 0).littleEndian, UInt64((expiry == nil ? 0 : 1) | (isCollection ? 2 : 0)).littleEndian
        )
    }

    private static func hash(_ entry: Entry, _ key: [UInt8], seed: UInt64) -> UInt64 {
        key.withUnsafeBytes { key in
            let head = head(entry.version, entry.timestamp, entry.expiry, entry.isCollection)
            if let digest = entry.digest { return digest.withBytes { hash(head, key, $0, seed: seed) } }
            return entry.value.withUnsafeBytes { hash(head, key, $0, seed: seed) }
        }
    }

    /// Hashes key and value in place, each seeded with the previous hash.
    private static func hash(
        _ head: Head, _ key: UnsafeRawBufferPointer, _ value: UnsafeRawBufferPointer, seed: UInt64
    ) -> UInt64 {
        let start = withUnsafeBytes(of: head) { torc_xxh3($0.baseAddress, $0.count, seed) }
        let keyed = torc_xxh3(key.baseAddress, key.count, start)
        return torc_xxh3(value.baseAddress, value.count, keyed)
    }
}

extension ContentDigest {
    fileprivate func withBytes(_ body: (UnsafeRawBufferPointer) -> UInt64) -> UInt64 {
        withUnsafeBytes(of: (high.littleEndian, low.littleEndian), body)
    }
}
