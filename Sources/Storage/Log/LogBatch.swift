import TorcBase
import TorcModel

/// The open batch, in the form in which the log gets it: room for the frame's head, then the changes.
/// Large values and log entries are shared, not copied, so only the thread that writes the batch touches their bytes.
struct LogBatch {
    private(set) var output: Output = Output([UInt8](repeating: 0, count: LogFrame.headBytes))
    /// True if it is to be the first of a new segment.
    var beginsSegment: Bool = false
    /// The size of the entries that it applies and has to repeat, because they were put in an earlier segment.
    private(set) var repeatedBytes: Int = 0
    /// The shared bytes of log entries that hold many small values.
    private var packedBytes: Int = 0
    /// A buffer that has grown beyond this is given back.
    private static let bytesKept = 4 << 20
    private static let largeBytes: Int = 16 << 20

    var count: Int { output.count }
    var isEmpty: Bool { count == LogFrame.headBytes }

    /// What it counts towards `DiskTuning.waitingBytesMax`, beyond which the loop waits for the disk.
    ///
    /// The largest command must not get there, or its nodes would be taken for dead. Its values pass through four batches each, which
    /// all share the same memory, so very large shared values count a thirty-second.
    var weight: Int {
        let shared: Int = count - output.bytes.count - packedBytes
        return min(count - shared, Self.largeBytes) + (shared < Self.largeBytes ? shared : shared / 32)
    }

    mutating func removeAll() {
        (repeatedBytes, packedBytes) = (0, 0)
        output.removeAll(keptMax: Self.bytesKept)
        output.bytes.append(contentsOf: repeatElement(0, count: LogFrame.headBytes))
    }

    /// Whether it is not too large for a frame.
    var isFrame: Bool { UInt32(exactly: count - LogFrame.headBytes + DirectWriter.blockBytes) != nil }

    /// No change may follow.
    mutating func pad(by count: Int) {
        output.bytes.append(upTo: count) { start in
            start.update(repeating: LogChange.Tag.padding.rawValue, count: count)
            return count
        }
    }

    /// Makes it a frame, which it must be able to be.
    mutating func seal(sequence: UInt64, synced: UInt64, salt: UInt64) {
        LogFrame.seal(&output, sequence: sequence, synced: synced, salt: salt)
    }

    // MARK: Changes

    /// - Parameter record: goes into the buffer without a value of its own.
    mutating func put(_ record: EntryView, in slot: Slot) {
        let shared: [UInt8]? = record.value.count >= Limits.largeValueBytes ? record.shared : nil
        let recordBytes: Int = record.recordBytes
        putRecord(under: record.key, in: slot, bytes: recordBytes, copied: shared == nil ? recordBytes : record.headBytes) {
            if shared == nil { record.writeRecord(to: $0) } else { record.writeHead(to: $0) }
        }
        if let shared { output.append(shared: shared) }
    }

    /// - Parameter write: writes the first `copied` of the record's `bytes`.
    @inline(__always)
    mutating func putRecord(
        under name: UnsafeRawBufferPointer, in slot: Slot, bytes: Int, copied: Int, _ write: (UnsafeMutableRawPointer) -> Void
    ) {
        let count: Int = 10 + StorageKey.dataPrefixBytes + name.count + copied
        output.bytes.append(upTo: count) { start in
            var target: UnsafeMutableRawPointer = Self.begin(.put, of: name, in: slot, at: start)
            target.pack(UInt32(bytes))
            write(target)
            return count
        }
    }

    mutating func deleteRecord(under name: UnsafeRawBufferPointer, in slot: Slot) {
        output.bytes.append(upTo: 6 + StorageKey.dataPrefixBytes + name.count) { start in
            Self.begin(.delete, of: name, in: slot, at: start) - UnsafeMutableRawPointer(start)
        }
    }

    /// Writes a change of the data up to the end of its key, and returns where that is.
    @inline(__always)
    private static func begin(
        _ tag: LogChange.Tag, of name: UnsafeRawBufferPointer, in slot: Slot, at start: UnsafeMutablePointer<UInt8>
    ) -> UnsafeMutableRawPointer {
        var target: UnsafeMutableRawPointer = UnsafeMutableRawPointer(start)
        target.pack(tag.rawValue)
        target.pack(UInt8(RocksFamily.data.rawValue))
        target.pack(UInt32(StorageKey.dataPrefixBytes + name.count))
        StorageKey.writeDataPrefix(of: slot, to: target)
        target += StorageKey.dataPrefixBytes
        if let base = name.baseAddress { target.copyMemory(from: base, byteCount: name.count) }
        return target + name.count
    }

    mutating func put(_ entry: Entry, key: [UInt8], in slot: Slot) {
        key.withUnsafeBytes { entry.withView(key: $0) { put($0, in: slot) } }
    }

    /// A put, or a delete if `value` is nil.
    mutating func set(_ family: RocksFamily, key: UnsafeRawBufferPointer, to value: UnsafeRawBufferPointer?) {
        let count: Int = 6 + key.count + (value.map { 4 + $0.count } ?? 0)
        output.bytes.append(upTo: count) { start in
            start[0] = (value == nil ? LogChange.Tag.delete : .put).rawValue
            start[1] = UInt8(family.rawValue)
            var target: UnsafeMutableRawPointer = UnsafeMutableRawPointer(start + 2)
            target.pack(field: key)
            if let value { target.pack(field: value) }
            return count
        }
    }

    /// Encodes the entry straight into the buffer.
    mutating func put(_ entry: LogEntry, in slot: Slot) {
        ByteWriter.append(to: &output) { writer in
            StorageKey.ShortKey(log: slot, entry.version).withBytes { key in
                writer.pack(count: 6 + key.count) {
                    $0.pack(LogChange.Tag.put.rawValue)
                    $0.pack(UInt8(RocksFamily.log.rawValue))
                    $0.pack(field: key)
                }
            }
        }
        appendFramed(entry)
    }

    private mutating func appendFramed(_ entry: LogEntry) {
        let sharedBefore: Int = count - output.bytes.count
        ByteWriter.append(to: &output) { $0.writeFramed(entry) }
        if entry.isPacked { packedBytes += count - output.bytes.count - sharedBefore }
    }

    /// - Parameter isInSegment: whether the entry was put in the segment that this batch goes to.
    mutating func apply(_ entry: LogEntry, of shard: ShardID, isInSegment: Bool, keepsRequest: Bool) {
        let tag: LogChange.Tag =
            keepsRequest ? (isInSegment ? .applyWithRequest : .applyEntryWithRequest) : isInSegment ? .apply : .applyEntry
        ByteWriter.append(to: &output) { writer in
            writer.pack(count: isInSegment ? 11 : 3) {
                $0.pack(tag.rawValue)
                $0.pack(shard.rawValue)
                if isInSegment { $0.pack(entry.version.rawValue) }
            }
        }
        guard !isInSegment else { return }
        appendFramed(entry)
        repeatedBytes += entry.size
    }

    /// - Precondition: `SparseWords.lengths` contains its length.
    mutating func put(progress: UnsafeRawBufferPointer, of shard: ShardID) {
        output.bytes.append(upTo: 4 + SparseWords.encodedBytesMax) { start in
            var target: UnsafeMutableRawPointer = UnsafeMutableRawPointer(start)
            target.pack(LogChange.Tag.progress.rawValue)
            target.pack(shard.rawValue)
            target += 1
            SparseWords.write(progress, to: &target)
            let count: Int = target - UnsafeMutableRawPointer(start)
            start[3] = UInt8(count - 4)
            return count
        }
    }

    mutating func putAll(_ run: EntryRun, in slot: Slot) {
        append(LogChange.Tag.putAll.rawValue)
        append(slot.rawValue)
        append(UInt32(run.count))
        output.bytes.append(contentsOf: run.bytes)
    }

    mutating func put(tallies: [UInt8]) {
        append(LogChange.Tag.tallies.rawValue)
        append(UInt32(tallies.count))
        output.bytes.append(contentsOf: tallies)
    }

    mutating func clear(_ slot: Slot) {
        append(LogChange.Tag.clear.rawValue)
        append(slot.rawValue)
    }

    private mutating func append(_ value: some FixedWidthInteger) {
        withUnsafeBytes(of: value.littleEndian) { output.bytes.append(contentsOf: $0) }
    }
}
