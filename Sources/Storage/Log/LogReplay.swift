import TorcBase
import TorcModel
import TorcStore

/// What the log is replayed into: RocksDB's next checkpoint, or the table at a start.
protocol ReplayTarget {
    /// The log entries that were put and not deleted, since the replay began or since `LogReplay.keepEntries`.
    var entries: RecordChanges { get }

    /// Shows the record as it is after all changes so far. Does nothing if there is none.
    func showRecord(_ name: UnsafeRawBufferPointer, in slot: Slot, _ body: (EntryView) -> Void) throws(StorageFailure)

    /// None of them is `apply`, `applyEntry` or `progress`.
    mutating func make(_ changes: ArraySlice<LogChange>) throws(StorageFailure)

    mutating func put(_ key: MetaKey, _ value: UnsafeRawBufferPointer)

    /// Called between two log entries. The target may write out what it has gathered.
    mutating func pause() throws(StorageFailure)
}

/// Replays the batches of the log, and turns each apply of a log entry into the changes of its records.
///
/// Invariant: replaying a batch again leaves what replaying it once does, even on records that are ahead of it. A whole value says what is
/// there afterwards. A patch applies only to the exact version that it was made for; a newer or missing record skips it, since the writes
/// that made it so follow in the log.
final class LogReplay {
    private typealias Bytes = UnsafeRawBufferPointer

    /// Changes of records are made in groups of about this size, so that their memory can be prefetched.
    private static let effectBytesMax: Int = 64 << 10

    /// The entries of the current segment that the target no longer has, or never got.
    private var earlierEntries: RecordChanges = RecordChanges()
    /// Changes of records that the target has not got yet.
    private var effects: LogBatch = LogBatch()
    /// The sum of `LogEntry.patchedBytes` of all that it has applied.
    private(set) var patchedBytes: Int = 0
    /// For the name of a change, or a shard's progress.
    private let buffer: UnsafeMutableRawBufferPointer = .allocate(
        byteCount: max(EncodedLogEntry.nameBufferBytes, SparseWords.lengths.upperBound), alignment: 8)
    /// Kept for its memory.
    private var request: ByteWriter = ByteWriter()

    deinit { buffer.deallocate() }

    func beginSegment() { earlierEntries = RecordChanges() }

    /// Call this before the target forgets its entries.
    func keepEntries(_ entries: RecordChanges) {
        entries.forEach { key, value in if let value { earlierEntries.put(key, value, isNew: true) } else { forget(key) } }
    }

    /// Notes the log entries of a batch that the target already has.
    func skim(_ bytes: [UInt8], _ range: Range<Int>) throws(StorageFailure) {
        try LogChange.forEach(in: bytes, range) { change in
            if case .put(.log, let key, let value) = change { earlierEntries.put(key, value, isNew: true) }
            if case .delete(.log, let key) = change { forget(key) }
        }
    }

    private func forget(_ key: Bytes) { if earlierEntries.contains(key) { earlierEntries.delete(key) } }

    func replay(_ bytes: [UInt8], _ range: Range<Int>, into target: inout some ReplayTarget) throws(StorageFailure) {
        try LogChange.forEachGroup(in: bytes, range) { changes throws(StorageFailure) in
            var start: Int = 0
            for (index, change) in changes.enumerated() {
                switch change {
                case .put(.log, _, _), .put(.meta, _, _), .delete(.log, _), .delete(.meta, _), .tallies: break
                case .put, .delete, .putAll, .clear: try makeEffects(in: &target)
                case .apply, .applyEntry, .progress:
                    if start < index { try target.make(changes[start..<index]) }
                    start = index + 1
                    try apply(change, to: &target)
                }
            }
            try target.make(changes[start...])
        }
        try makeEffects(in: &target)
    }

    private func apply(_ change: LogChange, to target: inout some ReplayTarget) throws(StorageFailure) {
        switch change {
        case .apply(let shard, let version, let keepsRequest):
            let entries: RecordChanges = target.entries
            let found: Bytes? = StorageKey.ShortKey(log: shard.firstSlot, version).withBytes { entries[$0] ?? earlierEntries[$0] }
            guard let found else { throw .undecodable(.invalid("reference to entry \(version) of shard \(shard)")) }
            try expand(found, of: shard, keepsRequest: keepsRequest, in: &target)
        case .applyEntry(let shard, let entry, let keepsRequest):
            try expand(entry, of: shard, keepsRequest: keepsRequest, in: &target)
        case .progress(let shard, let words):
            guard let value = SparseWords.read(words, into: buffer) else { throw .undecodable(.invalid("progress")) }
            return target.put(.progress(shard), value)
        case .put, .delete, .putAll, .clear, .tallies: break
        }
        if effects.count >= Self.effectBytesMax { try makeEffects(in: &target) }
        try target.pause()
    }

    private func expand(_ bytes: Bytes, of shard: ShardID, keepsRequest: Bool, in target: inout some ReplayTarget)
        throws(StorageFailure)
    {
        var entry: EncodedLogEntry
        do { entry = try EncodedLogEntry(bytes, nameBuffer: buffer) } catch { throw .undecodable(error) }
        var areEarlierMade: Bool = false
        while true {
            let next: (change: ChangeView, digest: ContentDigest?)?
            do { next = try entry.next() } catch { throw .undecodable(error) }
            guard let (change, digest) = next else { break }
            let slot: Slot = change.slot ?? shard.firstSlot
            if change.isPatch {
                // An entry names each record once, so only earlier entries can have changed its base.
                if !exchange(&areEarlierMade, with: true) { try makeEffects(in: &target) }
                try patch(change, of: entry, in: slot, &target)
            } else if let value = change.value {
                put(change, of: entry, in: slot, count: value.count, digest) {
                    UnsafeMutableRawBufferPointer(start: $0, count: value.count).copyMemory(from: value)
                }
            } else {
                effects.deleteRecord(under: change.key, in: slot)
            }
        }
        guard keepsRequest else { return }
        request.removeAll(keepingCapacity: true)
        entry.writeRemembered(to: &request)
        request.bytes.withUnsafeBytes { target.put(.request(shard, entry.version), $0) }
    }

    /// `target` is `inout` only so that it is not copied. The result is not verified. The loop has done that, and the scrub finds a record on disk that differs from the table's.
    private func patch(
        _ change: ChangeView, of entry: EncodedLogEntry, in slot: Slot, _ target: inout some ReplayTarget
    ) throws(StorageFailure) {
        guard let patch = change.patch(of: entry.version) else { return }
        patchedBytes += patch.count
        try target.showRecord(change.key, in: slot) { old in
            guard old.version == patch.base, patch.fits(old.value) else { return }
            put(change, of: entry, in: slot, count: patch.count, patch.digest) { patch.apply(to: old.value, into: $0) }
        }
    }

    @inline(__always)
    private func put(
        _ change: ChangeView, of entry: EncodedLogEntry, in slot: Slot, count: Int, _ digest: ContentDigest?,
        writeValue: (UnsafeMutableRawPointer) -> Void
    ) {
        let headBytes: Int = EntryHead(expires: change.expiry != nil, hasDigest: digest != nil).bytes
        effects.putRecord(under: change.key, in: slot, bytes: headBytes + count, copied: headBytes + count) { start in
            EntryHead.write(
                entry.version, entry.timestamp, change.expiry, digest, valueBytes: count, isCollection: change.isCollection,
                to: start)
            writeValue(start + headBytes)
        }
    }

    private func makeEffects(in target: inout some ReplayTarget) throws(StorageFailure) {
        guard !effects.isEmpty else { return }
        try LogChange.forEachGroup(in: effects.output.bytes, LogFrame.headBytes..<effects.count) {
            changes throws(StorageFailure) in
            try target.make(changes[...])
        }
        effects.removeAll()
    }
}
