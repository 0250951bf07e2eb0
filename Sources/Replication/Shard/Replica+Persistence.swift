import TorcBase
import TorcConsensus
import TorcModel
import TorcStore
import TorcWire

extension Replica {
    // On disk: do not change them.
    /// The first byte of a record. Those of earlier data formats begin with 0 or 1 (`ShardMigration`).
    static let recordFormat: UInt8 = 18
    private static let corruptFlag: UInt8 = 1
    private static let disputedFlag: UInt8 = 2
    private static let followedFlag: UInt8 = 4

    /// All that a reconfiguration must remember (docs/design/handover.md).
    /// - Parameter isFollowed: whether the node keeps a `FeedTail`.
    func encodeRecord(isFollowed: Bool = false) -> [UInt8] {
        var writer = ByteWriter()
        writer.write(Self.recordFormat)
        writer.write(configuration)
        writer.write(previousMembers)
        writer.write(bases)
        writer.write(holding.rawValue)
        writer.write(heldEpoch)
        writer.write(acceptor.promised)
        writer.write(acceptor.accepted)
        writer.write(floor)
        let integrityFlags: UInt8 = (isCorrupt ? Self.corruptFlag : 0) | (isDisputed ? Self.disputedFlag : 0)
        writer.write(integrityFlags | (isFollowed ? Self.followedFlag : 0))
        writer.write(repairSource)
        // Leftover data has no configuration to name its slots.
        if configuration == nil {
            writer.write(slots)
        } else if let inheritedRequests {
            writer.write(inheritedRequests.stored)
        }
        return writer.bytes
    }

    func restoreRecord(_ bytes: [UInt8], ifFollowed: () -> Void = {}) throws(DecodeError) {
        var reader = ByteReader(bytes)
        guard try reader.readUInt8() == Self.recordFormat else { throw .invalid("format") }
        configuration = try reader.readOptional()
        previousMembers = try reader.readArray(elementBytesMin: 13)
        bases = try reader.read()
        guard let holding = Holding(rawValue: try reader.readUInt8()) else { throw .invalid("holding") }
        self.holding = holding
        heldEpoch = try reader.readUInt32()
        acceptor = Acceptor(promised: try reader.readOptional(), accepted: try reader.readOptional())
        floor = try reader.read()
        let flags: UInt8 = try reader.readUInt8()
        isCorrupt = flags & Self.corruptFlag != 0
        isDisputed = flags & Self.disputedFlag != 0
        if flags & Self.followedFlag != 0 { ifFollowed() }
        repairSource = try reader.readOptional()
        if configuration == nil { setSlots(try reader.read()) }
        if !reader.isAtEnd { inheritedRequests = try InheritedRequests(reader.readBytes(max: Limits.valueBytesMax)) }
        isHeldDurably = true
    }

    /// Keeps only the restored data, as a partial copy, since its owner and its guarantees are unknown.
    func disown() {
        configuration = nil
        previousMembers = []
        bases = BaseHistory()
        if holding == .whole { holding = .partial }
        heldEpoch = 0
        isHeldDurably = false
        forgetSuccession()
        floor = .zero
        isCorrupt = false
        isDisputed = false
        repairSource = nil
        inheritedRequests = nil
    }

    /// Decodes a stored replica without its log, for tools that inspect a disk. Nil if the record is missing or unreadable.
    package static func asStored(_ shard: ShardID, record: [UInt8]?, progress: [UInt8]?) -> Replica? {
        guard let record else { return nil }
        let replica = Replica(shard: shard)
        do {
            try replica.restoreRecord(record)
            if let progress { try replica.restoreProgress(progress) }
        } catch {
            return nil
        }
        return replica
    }

    func encodeProgress(to writer: inout ByteWriter) {
        ShardProgress(commit: log.commit, tally: tally, forgotten: requestsForgotten, unmarked: requests?.unmarked ?? .zero)
            .write(to: &writer)
    }

    /// - Precondition: no log entry has been restored yet.
    func restoreProgress(_ bytes: [UInt8]) throws(DecodeError) {
        let progress: ShardProgress = try ShardProgress(bytes, of: firstSlot)
        log = ShardLog(at: progress.commit)
        forgetRequests(through: progress.forgotten, unmarked: progress.unmarked)
        restoreTally(progress.tally)
    }

    /// Restores the stored log entries, in ascending order. Applied entries are kept for members that lag.
    func restoreLog(_ entries: [LogEntry]) {
        let applied = log.commit
        guard let first = entries.first, let last = entries.last, last.version >= applied else { return }
        // If the version before the first entry is unknown, the applied entries cannot be supplied, and are skipped.
        let start: Version
        if first.version.sequence > 1 {
            start = Version(rawValue: first.version.rawValue - 1)
        } else if let base = bases[first.version.epoch] {
            start = base
        } else {
            start = applied
        }
        log = ShardLog(at: Swift.min(start, applied))
        for entry in entries where entry.version > log.position { log.append(entry) }
        _ = log.advanceCommit(to: applied)
        log.markDurable(through: log.position)
    }
}
