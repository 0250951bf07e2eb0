import TorcBase
import TorcModel
import TorcStore

/// Writes what the log has to RocksDB: batches of it in order, and with them how far that is.
///
/// RocksDB's own log is off. Each family has a record of the last batch that it has whole, written together with that
/// batch: after a crash each is at some batch, perhaps another one than its neighbour, and may have parts of later ones.
/// Replaying from the earliest of these batches on makes all of it right (`LogReplay`).
///
/// Invariant: what is written here is synced in the log before.
struct DatabaseWriter {
    private static let families: [RocksFamily] = [.data, .log, .meta]
    /// Keys of a slot that is removed, at a time: it may have more than there is room for.
    static let keysReadMax = 1_000
    /// RocksDB gets a checkpoint in batches of this size, so that its memory stays within bounds.
    private static let batchBytes: Int = 1 << 20
    /// Log entries are usually deleted at once, and so stay in the processor's cache. A follower or an absent member keeps more.
    private static let cachedLogBytesMax: Int = 256 << 10

    let database: RocksDatabase
    private let checkpointBytes: Int
    /// RocksDB may have parts of the batches up to here.
    private let replayTo: UInt64
    private let noteRemovals: (Int) -> Void
    private var checkpoint: Checkpoint = Checkpoint()
    let replay: LogReplay = LogReplay()
    /// Whether the batch that is being taken has made it write.
    private var hasWritten: Bool = false
    /// The last batch of the log that is put together or written.
    private var taken: UInt64
    /// The last one that is written.
    private(set) var last: UInt64

    init(
        _ database: RocksDatabase, behind last: UInt64, replayTo: UInt64, tuning: DiskTuning,
        noteRemovals: @escaping (Int) -> Void = { _ in }
    ) {
        self.database = database
        self.last = last
        taken = last
        checkpointBytes = tuning.checkpointBytes
        self.replayTo = replayTo
        self.noteRemovals = noteRemovals
    }

    /// Up to which batch the families are: the least and the greatest.
    static func positions(of database: RocksDatabase) throws(StoreError) -> (least: UInt64, greatest: UInt64) {
        var all: [UInt64] = []
        for family in families {
            let bytes: [UInt8]?
            do throws(RocksError) {
                bytes = try database.get(family, key: StorageKey.position)
            } catch {
                throw .cannotRead(error, in: database.path)
            }
            guard let bytes else {
                all.append(0)
                continue
            }
            var reader = ByteReader(bytes)
            guard let number = try? reader.readUInt64() else {
                throw StorageRecord.damaged("how far the \(family.name) are", in: database.path)
            }
            all.append(number)
        }
        return (all.min() ?? 0, all.max() ?? 0)
    }

    /// Whether the checkpoint takes all the memory that it may.
    var isFull: Bool { checkpoint.bytes >= checkpointBytes }

    /// Adds the next batch of the log to the checkpoint. Returns whether something had to be written for that.
    mutating func take(_ sequence: UInt64, _ bytes: [UInt8], _ range: Range<Int>) throws(StorageFailure) -> Bool {
        hasWritten = false
        let replay: LogReplay = replay
        try replay.replay(bytes, range, into: &self)
        taken = sequence
        return hasWritten
    }

    /// Deletes what RocksDB has of the slot: whole files of a large one, the rest record by record.
    private mutating func clear(_ slot: Slot) throws(StorageFailure) {
        if checkpoint.touches(slot) { try write() }
        let (start, end) = StorageKey.range(of: slot)
        for family in [RocksFamily.data, .log] {
            var from = start
            // Files are gone at once, without a flush. In a replay they may hold later batches, which the position on disk
            // would go on to vouch for.
            var mayRemoveFiles = taken >= replayTo
            while true {
                let keys: [[UInt8]]
                do throws(RocksError) {
                    keys = try database.keys(family, from: from, to: end, countMax: Self.keysReadMax)
                } catch {
                    throw .rocks(error)
                }
                for key in keys { key.withUnsafeBytes { checkpoint.add(.delete(family, key: $0), isReplay: false) } }
                if isFull { try write() }
                guard keys.count == Self.keysReadMax, let last = keys.last else { break }
                from = last + [0]
                guard mayRemoveFiles else { continue }
                mayRemoveFiles = false
                do throws(RocksError) { try database.removeFiles(family, from: from, through: end) } catch { throw .rocks(error) }
            }
        }
    }

    /// Writes the checkpoint, and last of all its position. That does not count a batch of which it has only a part.
    mutating func write() throws(StorageFailure) {
        checkpoint.settleTallies()
        guard checkpoint.bytes > 0 || taken > last else { return }
        var removals: Int = 0
        var rest: [(family: RocksFamily, records: RecordChanges)] = Array(
            zip(Self.families, [checkpoint.data, checkpoint.log, checkpoint.meta]))
        do throws(RocksError) {
            if checkpoint.data.bytes >= database.tuning.ingestedBytesMin {
                removals = try ingestData()
                rest.removeAll { $0.family == .data }
            }
            try database.write(logged: false) { batch throws(RocksError) in
                for (family, records) in rest {
                    try records.forEach { key, value throws(RocksError) in
                        if value == nil { removals += 1 }
                        batch.add(family, key, value)
                        try writeIfFull(batch)
                    }
                }
                try addRequests(to: batch)
                for (family, _) in rest { batch.add(.put(family, key: StorageKey.position, value: position)) }
            }
        } catch {
            throw .rocks(error)
        }
        (last, hasWritten) = (taken, true)
        replay.keepEntries(checkpoint.log)
        checkpoint = Checkpoint(reusing: checkpoint)
        noteRemovals(removals)
    }

    /// Frees the memory of earlier checkpoints, unless the next one has begun to use it.
    func releaseMemory() { checkpoint.data.releaseUnusedMemory() }

    private func addRequests(to batch: RocksBatch) throws(RocksError) {
        guard checkpoint.requests.bytes > 0 else { return }
        try checkpoint.requests.withOperands { operand throws(RocksError) in
            for slot in Slot.all {
                batch.merge(requests: operand(slot), of: slot)
                try writeIfFull(batch)
            }
        }
    }

    private func writeIfFull(_ batch: RocksBatch) throws(RocksError) {
        if batch.bytes >= Self.batchBytes { try database.writeBatch(logged: false) }
    }

    private var position: [UInt8] { Self.position(taken) }
    private static func position(_ batch: UInt64) -> [UInt8] { withUnsafeBytes(of: batch.littleEndian, Array.init) }

    /// - Returns: how many records it deletes.
    private func ingestData() throws(RocksError) -> Int {
        // RocksDB puts the file just above the first level that it overlaps, and that must be level 0. The file has keys from all over, so
        // further down one merge would rewrite the whole next level, and might fill the disk. Every such file overlaps the position.
        if database.unmergedFiles(of: .data) == 0 {
            try database.write([.put(.data, key: StorageKey.position, value: Self.position(last))], logged: false)
        }
        var removals: Int = 0
        try database.ingest(into: .data) { add throws(RocksError) in
            try checkpoint.data.forEach { key, value throws(RocksError) in
                if value == nil { removals += 1 }
                try add(key, value)
            }
            try (StorageKey.position + position).withUnsafeBufferPointer { buffer throws(RocksError) in
                let (bytes, count): (UnsafeRawBufferPointer, Int) = (UnsafeRawBufferPointer(buffer), StorageKey.position.count)
                try add(UnsafeRawBufferPointer(rebasing: bytes[..<count]), UnsafeRawBufferPointer(rebasing: bytes[count...]))
            }
        }
        return removals
    }

    /// What is written is on the disk when this returns.
    func flush() throws(StorageFailure) {
        do throws(RocksError) { try database.flush() } catch { throw .rocks(error) }
    }
}

extension DatabaseWriter: ReplayTarget {
    var entries: RecordChanges { checkpoint.log }

    func showRecord(_ name: UnsafeRawBufferPointer, in slot: Slot, _ body: (EntryView) -> Void) throws(StorageFailure) {
        let isChanged: Bool = StorageKey.withData(slot, name) { [data = checkpoint.data] key in
            guard let record = data[key] else { return data.contains(key) }
            if let view = EntryView(key: name, record: record) { body(view) }
            return true
        }
        if !isChanged { try database.showRecord(name, in: slot, body) }
    }

    mutating func make(_ changes: ArraySlice<LogChange>) throws(StorageFailure) {
        checkpoint.prefetch(changes, of: .data)
        checkpoint.prefetch(changes, of: .meta)
        if checkpoint.log.bytes > Self.cachedLogBytesMax { checkpoint.prefetch(changes, of: .log) }
        for change in changes {
            if case .clear(let slot) = change { try clear(slot) } else { checkpoint.add(change, isReplay: taken < replayTo) }
        }
    }

    mutating func put(_ key: MetaKey, _ value: UnsafeRawBufferPointer) { checkpoint.put(key, value) }

    /// A few bytes of patches may change many large records.
    mutating func pause() throws(StorageFailure) { if checkpoint.bytes >= 2 * checkpointBytes { try write() } }
}
