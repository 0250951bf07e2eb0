import CTorcXXHash
import TorcBase
import TorcModel

/// An index from a key's hash to its latest pending write. It is updated lazily, so a log without lookups pays nothing.
struct LatestPending: ~Copyable {
    /// In an object of its own, which most shards never need.
    private final class Contents {
        var versions: VersionsByHash = VersionsByHash()
        var covered = Version.zero
        var firstCount = 0
    }

    private var contents: Contents?

    /// The last entry that is indexed.
    var covered: Version { contents?.covered ?? .zero }

    var count: Int { contents?.versions.count ?? 0 }

    /// How many keys it began with: one entry may change thousands.
    var firstCount: Int { contents?.firstCount ?? 0 }

    /// No later entry changes the key. This one may be committed by now, or may change another key with the same hash.
    func version(of key: UnsafeRawBufferPointer) -> Version? { contents?.versions[Self.hash(key)] }

    private static func hash(_ key: UnsafeRawBufferPointer) -> UInt64 { XXH3_64bits(key.baseAddress, key.count) }

    /// - Parameter range: of the entries that follow `covered`, or the commit position where that is later.
    mutating func add(_ entries: borrowing Deque<LogEntry>, in range: Range<Int>) {
        guard !range.isEmpty else { return }
        let contents = self.contents ?? Contents()
        let isNew = self.contents == nil
        defer { if isNew { contents.firstCount = contents.versions.count } }
        self.contents = contents
        // The index ignores slots.
        let anyShard: ShardID = ShardID(startingAt: Slot(key: []))
        for index in range {
            let entry: LogEntry = entries[index]
            entry.forEachKey(of: anyShard) { key, _ in contents.versions.set(entry.version, at: Self.hash(key)) }
            contents.covered = entry.version
        }
    }
}
