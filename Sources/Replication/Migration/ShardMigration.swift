import TorcBase
import TorcConsensus
import TorcModel
import TorcStore
import TorcWire

/// Rewrites a shard's record and progress from a data format before 18 (docs/design/storage.md#migration).
///
/// Those formats also had shards that were founded with one slot. Their configurations named no slots, and their slot had no tally
/// beside the shard's. Each becomes an ordinary shard of that slot.
///
/// Invariant: a configuration's new form depends only on its old one, so nodes that migrate separately still agree on it.
struct ShardMigration {
    private(set) var record: [UInt8] = []
    private(set) var progress: [UInt8]?
    /// The tally of its slot, if the shard was founded with one.
    private(set) var tally: Tally?

    private let slot: Slot
    private var configuration: Configuration?
    private var slots: SlotSet = SlotSet()
    private var isHeld: Bool = false

    static func isNeeded(by record: [UInt8]) -> Bool { record.first != Replica.recordFormat }

    /// - Parameter requests: those that the store has for the shard.
    init(
        _ shard: ShardID, record: [UInt8], progress: [UInt8]?, requests: [RememberedRequest], of me: Member, in store: any Store
    ) throws(DecodeError) {
        (slot, self.progress) = (shard.firstSlot, progress)
        try rewrite(record: record)
        guard configuration?.shapeEpoch ?? 0 == 0, slots.count == 1 else { return }
        try rewriteProgress(requests: requests, latest: latestVersion(ofLone: me, in: store), in: store)
    }

    private mutating func rewrite(record old: [UInt8]) throws(DecodeError) {
        var (reader, writer): (ByteReader, ByteWriter) = (ByteReader(old), ByteWriter())
        let implied: SlotSet = SlotSet([slot])
        configuration = try reader.readBool() ? try Configuration(from: &reader, impliedSlots: implied) : nil
        writer.write(Replica.recordFormat)
        writer.write(configuration)
        writer.write(try reader.readArray(elementBytesMin: 13) as [Member])
        writer.write(try reader.read() as BaseHistory)
        let (holding, heldEpoch): (UInt8, Epoch) = try (reader.readUInt8(), reader.readUInt32())
        isHeld = holding == Replica.Holding.whole.rawValue && heldEpoch == configuration?.epoch
        writer.write(holding)
        writer.write(heldEpoch)
        writer.write(try reader.readOptional() as Ballot?)
        var accepted: Acceptance?
        if try reader.readBool() {
            accepted = try Acceptance(ballot: reader.read(), value: Configuration(from: &reader, impliedSlots: implied))
        }
        writer.write(accepted)
        writer.write(try reader.read() as Version)
        // The first release stored neither flags nor the source of a repair.
        let hasFlags: Bool = !reader.isAtEnd
        writer.write(hasFlags ? try reader.readUInt8() : 0)
        writer.write(hasFlags ? try reader.readOptional() as Member? : nil)
        slots = configuration?.slots ?? implied
        if configuration == nil {
            if !reader.isAtEnd { slots = try reader.read() }
            writer.write(slots)
        }
        if !reader.isAtEnd { writer.write(try Self.rewrite(inherited: reader.readBytes(max: Limits.valueBytesMax))) }
        record = writer.bytes
    }

    /// The request ids from before a split or merge (`InheritedRequests`). Each table began with its `unmarked`, as two ids of no client.
    private static func rewrite(inherited old: [UInt8]) throws(DecodeError) -> [UInt8] {
        var (reader, writer): (ByteReader, ByteWriter) = (ByteReader(old), ByteWriter())
        writer.write(try reader.read() as Version)
        while !reader.isAtEnd {
            writer.write(try reader.read() as SlotEpoch)
            writer.write(try reader.readBool())
            let items: [RememberedRequest] = try reader.readArray(elementBytesMin: 34)
            let bounds: [Version] = items.prefix(2).map { Version(rawValue: $0.request.number) }
            guard bounds.count == 2 else { throw .invalid("inherited request ids") }
            let unmarked: UnmarkedRequests = UnmarkedRequests(clients: bounds[0], coordinators: bounds[1])
            writer.write(CopyTail(requests: Array(items.dropFirst(2)), forgotten: try reader.read(), unmarked: unmarked))
        }
        return writer.bytes
    }

    /// A lone node once stored its progress a second or two after a write. If it crashed in between, its table is ahead.
    private func latestVersion(ofLone me: Member, in store: any Store) -> Version {
        guard let configuration, configuration.members == [me], isHeld, let latest = store.latestVersion(in: slot),
            latest.epoch <= configuration.epoch
        else { return .zero }
        return latest
    }

    private mutating func rewriteProgress(requests: [RememberedRequest], latest: Version, in store: any Store) throws(DecodeError)
    {
        var stored: ShardProgress =
            try progress.map { bytes throws(DecodeError) in try decode(bytes, requests: requests) }
            ?? ShardProgress(tally: Tally(of: slot))
        // The same error stops the start when the shard's slots are counted.
        if latest > stored.commit, let counted = try? store.tally(of: slot) { (stored.commit, stored.tally) = (latest, counted) }
        guard progress != nil || stored.commit != .zero else { return }
        var writer: ByteWriter = ByteWriter()
        stored.write(to: &writer)
        (progress, tally) = (writer.bytes, stored.tally)
    }

    private func decode(_ bytes: [UInt8], requests: [RememberedRequest]) throws(DecodeError) -> ShardProgress {
        try ShardProgress(bytes, of: slot) { forgotten in
            // The first release kept marks only for clients, and did not record which of them it had evicted.
            let marks: Set<UInt64> = Set(requests.filter { $0.version <= forgotten && $0.request.isNamed }.map(\.request.origin))
            return UnmarkedRequests(
                clients: marks.count < Limits.requestMarksPerSlotMax ? .zero : forgotten, coordinators: forgotten)
        }
    }
}
