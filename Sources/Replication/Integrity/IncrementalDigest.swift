import TorcModel

/// Recomputes the digest of a large value in steps.
struct IncrementalDigest {
    /// A tenth of a millisecond.
    private static let bytesPerStep = 1 << 20

    let key: [UInt8]
    private let entry: Entry
    private let running = ContentDigest.Running()
    private var offset = 0

    init(_ key: [UInt8], _ entry: Entry) {
        self.key = key
        self.entry = entry
    }

    /// Hashes the next part of the value. Returns its size, or 0 at the end.
    mutating func step() -> Int {
        let piece = offset..<min(offset + Self.bytesPerStep, entry.value.count)
        entry.value.withUnsafeBytes { running.add(UnsafeRawBufferPointer(rebasing: $0[piece])) }
        offset = piece.upperBound
        return piece.count
    }

    /// The entry with its recomputed digest. Valid once `step` has returned 0.
    var counted: Entry {
        Entry(
            value: entry.value, version: entry.version, timestamp: entry.timestamp, expiry: entry.expiry, digest: running.digest)
    }
}
