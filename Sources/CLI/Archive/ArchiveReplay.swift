import TorcBase
import TorcFeed
import TorcModel

/// Applies a run of the feed to a snapshot, and writes the result as a backup.
///
/// The changes come in the order of time, and the snapshot in the order of slots. So the changes are sorted into a temporary file first.
/// Memory holds only the changed records of one slot.
final class ArchiveReplay {
    private static let bufferedBytesMax: Int = 32 << 20

    private let base: BackupChain
    private let name: String
    private let versions: [Version]
    private let spool: Spool
    /// By slot: where its changes are in the spool, and those that follow them.
    private var extents: [[Range<Int>]] = Array(repeating: [], count: Slot.count)
    private var buffers: [ByteWriter] = Array(repeating: ByteWriter(), count: Slot.count)
    private var bufferedBytes: Int = 0
    /// The version of each database's last flush.
    private var flushes: [UInt8: Version] = [:]

    init(over base: BackupChain, named name: String) throws(CLIError) {
        (self.base, self.name, versions, spool) = (base, name, base.versions, try Spool())
    }

    private var damage: CLIError { .refused("\(name) is damaged: its changes do not fit its snapshot") }

    func add(_ chunk: FeedChunk) throws(CLIError) {
        guard let records = try? chunk.decodedRecords() else { throw damage }
        for record in records where record.version > versions[record.slot.index] {
            if let database = record.flushedDatabase {
                flushes[database.number] = record.version
            } else {
                buffers[record.slot.index].write(record)
            }
        }
        bufferedBytes += chunk.records.count
        guard bufferedBytes >= Self.bufferedBytesMax else { return }
        for index in buffers.indices where buffers[index].count > 0 {
            extents[index].append(spool.end..<spool.end + buffers[index].count)
            exchange(&buffers[index], with: ByteWriter()).bytes.withUnsafeBytes(spool.append)
        }
        bufferedBytes = 0
        try spool.check()
    }

    func finish(asOf time: Timestamp) throws(CLIError) -> BackupChain {
        let file: BackupFile = try BackupFile.temporary(named: name)
        let head: BackupHead = BackupHead(ring: base.head.ring, time: time, slots: UInt32(Slot.count))
        var output: Output = Output(try BackupWriter(head, configuration: base.configuration, write: file.writeKeepingReserve))
        var (slots, progress): (ArraySlice<Slot>, ProgressLine) = (Array(Slot.all)[...], ProgressLine("applying changes"))
        var (current, changed): (Slot?, [[UInt8]: Entry?]) = (nil, [:])
        defer { progress.end() }
        func advance(to slot: Slot?) throws(CLIError) {
            while current != slot {
                if let current { try finish(current, changed: &changed, into: &output) }
                (current, changed) = (slots.popFirst(), [:])
                if let current { try forEachRecord(in: current) { changed.updateValue(nil, forKey: $0.name) } }
            }
        }
        try advance(to: slots.first)
        try base.forEachEntry { item, slot throws(CLIError) in
            try advance(to: slot)
            if changed[item.key] != nil {
                changed[item.key] = item.entry
            } else if isLive(item, in: slot) {
                try output.add(item, in: slot)
            }
        } progress: {
            progress.show($0, bytes: output.writer.sum.bytes)
        }
        try advance(to: nil)
        try output.writer.finish()
        return try BackupChain(files: [file])
    }

    /// - Parameter changed: the snapshot's version of each record that has changes.
    private func finish(_ slot: Slot, changed: inout [[UInt8]: Entry?], into output: inout Output) throws(CLIError) {
        try forEachRecord(in: slot) { record throws(CLIError) in
            do throws(DecodeError) {
                changed.updateValue(try record.applied(to: changed[record.name] ?? nil), forKey: record.name)
            } catch { throw damage }
        }
        for case (let name, let entry?) in changed {
            if case let item = KeyedEntry(key: name, entry: entry), isLive(item, in: slot) { try output.add(item, in: slot) }
        }
        try output.finish(slot)
    }

    private func isLive(_ item: KeyedEntry, in slot: Slot) -> Bool {
        flushes.isEmpty || item.entry.version >= Database(of: item.key, in: slot).flatMap { flushes[$0.number] } ?? .zero
    }

    private func forEachRecord(in slot: Slot, _ body: (FeedRecord) throws(CLIError) -> Void) throws(CLIError) {
        for extent in extents[slot.index] + [0..<0] {
            var reader: ByteReader = ByteReader(extent.isEmpty ? buffers[slot.index].bytes : try spool.read(extent))
            while !reader.isAtEnd {
                guard let record: FeedRecord = try? reader.read() else { throw damage }
                try body(record)
            }
        }
    }

    /// Cuts the entries of one slot after the other into the pieces of a backup.
    private struct Output {
        var writer: BackupWriter
        private var page: EntryRun = EntryRun()
        private var kind: SlotPiece.Kind = .first

        init(_ writer: BackupWriter) { self.writer = writer }

        mutating func add(_ item: KeyedEntry, in slot: Slot) throws(CLIError) {
            page.append(item)
            if page.payloadBytes >= Limits.chunkBytesMax { try put(slot, isLast: false) }
        }

        mutating func finish(_ slot: Slot) throws(CLIError) {
            let hasPages: Bool = kind == .next
            try put(slot, isLast: true)
            if hasPages { try writer.add(SlotPiece(slot: slot, kind: .changes, isLast: true, version: .zero)) }
        }

        private mutating func put(_ slot: Slot, isLast: Bool) throws(CLIError) {
            try writer.add(SlotPiece(slot: slot, kind: kind, isLast: isLast, version: .zero, entries: page))
            (page, kind) = (EntryRun(), isLast ? .first : .next)
        }
    }
}
