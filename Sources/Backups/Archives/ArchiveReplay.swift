import TorcBackupFiles
import TorcBase
import TorcConsole
import TorcFeed
import TorcModel

/// A snapshot and a run of the feed, which is applied to it as it is read.
///
/// The changes come in the order of time, and the snapshot in the order of slots. So the changes are sorted into a temporary file first.
/// Memory holds only the changed records of one slot.
final class ArchiveReplay: SavedState {
    private static let bufferedBytesMax: Int = 32 << 20

    let name: String
    let head: BackupHead
    private(set) var needsTrialRun: Bool
    private let base: BackupChain
    private let versions: [Version]
    private let spool: Spool
    private let cipher: ScratchCipher
    /// By slot: where its changes are in the spool, and those that follow them.
    private var extents: [[Range<Int>]] = Array(repeating: [], count: Slot.count)
    private var buffers: [ByteWriter] = Array(repeating: ByteWriter(), count: Slot.count)
    private var bufferedBytes: Int = 0
    /// The version of each database's last flush.
    private var flushes: [UInt8: Version] = [:]

    init(over base: BackupChain, named name: String, asOf time: Timestamp, encrypts: Bool) throws(CLIError) {
        cipher = ScratchCipher(encrypts: encrypts)
        (self.base, self.name, versions, spool) = (base, name, base.versions, try Spool())
        head = BackupHead(ring: base.head.ring, time: time, slots: base.head.slots)
        needsTrialRun = base.needsTrialRun
    }

    var configuration: RingConfiguration { base.configuration }

    func hasOnlyOlder<Item>(_ part: (RingConfiguration) -> [Item]) -> Bool { base.hasOnlyOlder(part) }

    private var damage: CLIError { .refused("\(name) is damaged: its changes do not fit its snapshot") }

    func add(_ chunk: FeedChunk) throws(CLIError) {
        guard let records = try? chunk.decodedRecords() else { throw damage }
        for record in records where record.version > versions[record.slot.index] {
            if let database = record.flushedDatabase {
                flushes[database.number] = record.version
            } else {
                buffers[record.slot.index].write(record)
                if record.kind.isPatch || record.kind.isCollection { needsTrialRun = true }
            }
        }
        bufferedBytes += chunk.records.count
        guard bufferedBytes >= Self.bufferedBytesMax else { return }
        for index in buffers.indices where buffers[index].count > 0 {
            let piece: [UInt8] = try cipher.seal(exchange(&buffers[index], with: ByteWriter()).bytes)
            extents[index].append(spool.end..<spool.end + piece.count)
            piece.withUnsafeBytes(spool.append)
        }
        bufferedBytes = 0
        try spool.check()
    }

    func forEachEntry(_ body: (KeyedEntry, Slot) throws(CLIError) -> Void, progress: (Double) -> Void) throws(CLIError) {
        var slots: ArraySlice<Slot> = Array(Slot.all)[...]
        var (current, changed): (Slot?, [[UInt8]: Entry?]) = (nil, [:])
        func advance(to slot: Slot?) throws(CLIError) {
            while current != slot {
                if let current { try finish(current, changed: &changed, body) }
                (current, changed) = (slots.popFirst(), [:])
                if let current { try forEachRecord(in: current) { changed.updateValue(nil, forKey: $0.name) } }
            }
        }
        try advance(to: slots.first)
        try base.forEachEntry { item, slot throws(CLIError) in
            try advance(to: slot)
            if !changed.isEmpty, changed[item.key] != nil {
                changed[item.key] = item.entry
            } else if isLive(item, in: slot) {
                try body(item, slot)
            }
        } progress: {
            progress($0)
        }
        try advance(to: nil)
    }

    /// - Parameter changed: the snapshot's version of each record that has changes.
    private func finish(
        _ slot: Slot, changed: inout [[UInt8]: Entry?], _ body: (KeyedEntry, Slot) throws(CLIError) -> Void
    ) throws(CLIError) {
        try forEachRecord(in: slot) { record throws(CLIError) in
            do throws(DecodeError) {
                changed.updateValue(try record.applied(to: changed[record.name] ?? nil), forKey: record.name)
            } catch { throw damage }
        }
        for case (let name, let entry?) in changed {
            if case let item = KeyedEntry(key: name, entry: entry), isLive(item, in: slot) { try body(item, slot) }
        }
    }

    private func isLive(_ item: KeyedEntry, in slot: Slot) -> Bool {
        flushes.isEmpty || item.entry.version >= Database(of: item.key, in: slot).flatMap { flushes[$0.number] } ?? .zero
    }

    private func forEachRecord(in slot: Slot, _ body: (FeedRecord) throws(CLIError) -> Void) throws(CLIError) {
        for extent in extents[slot.index] + [0..<0] {
            var reader: ByteReader = ByteReader(extent.isEmpty ? buffers[slot.index].bytes : try cipher.open(spool.read(extent)))
            while !reader.isAtEnd {
                guard let record: FeedRecord = try? reader.read() else { throw damage }
                try body(record)
            }
        }
    }
}
