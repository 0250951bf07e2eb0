import TorcBase
import TorcModel
import TorcWire

/// The request ids of the shards that a new one was split or merged from, for as long as their writes may be resent.
///
/// A busy shard has hundreds of thousands, too many to copy for each part of a split. And the parts of a union have used the same
/// versions, which order a table. So the new shard's own table begins with marks only, and lookups go to the old tables as they are.
/// The latest ids of each are also stored with the shard, and sent with its copies.
///
/// Invariant: the new table's marks cover every id here. Losing these tables turns answers into "unknown", and runs no write twice.
final class InheritedRequests {
    private struct Source {
        /// The last epoch of the table's shard.
        let id: SlotEpoch
        let table: RequestTable
        /// False if its marks only stand for the ids of other sources.
        let hasOwnMarks: Bool
    }

    /// The most ids that all shards of one split or merge store together. Writes wait for that batch, so it must be small.
    private static let storedMax: Int = 4_096
    /// The most that a copy carries.
    private static let copiedMax: Int = 4_096
    private static let perSourceMin: Int = 64

    private let sources: [Source]
    /// The position at which the new shard began. Once its table has forgotten a later id, its marks apply.
    let position: Version
    let stored: [UInt8]
    /// Set by the first step of a shard that has them.
    var expiresAt: Instant?

    /// Nil if none of the shards has remembered anything.
    /// - Parameter heirCount: how many new shards will store the result.
    init?(of replicas: [Replica], at position: Version, heirCount: Int) {
        var (all, seen): ([Source], Set<SlotEpoch>) = ([], [])
        for replica in replicas {
            guard let table = replica.requests else { continue }
            let earlier: InheritedRequests? = replica.inheritedRequests
            let id: SlotEpoch = SlotEpoch(slot: replica.firstSlot, epoch: replica.epoch)
            all.append(Source(id: id, table: table, hasOwnMarks: earlier?.position != table.forgotten))
            all += earlier?.sources.filter { seen.insert($0.id).inserted } ?? []
        }
        guard !all.isEmpty else { return nil }
        (sources, self.position) = (all, position)
        stored = Self.encode(all, at: position, latest: Self.storedMax / heirCount)
    }

    init(_ bytes: [UInt8]) throws(DecodeError) {
        var (reader, all): (ByteReader, [Source]) = (ByteReader(bytes), [])
        position = try reader.read()
        while !reader.isAtEnd {
            let id: SlotEpoch = try SlotEpoch(slot: reader.read(), epoch: reader.readUInt32())
            let hasOwnMarks: Bool = try reader.readBool()
            all.append(Source(id: id, table: RequestTable(try reader.read(), now: .zero), hasOwnMarks: hasOwnMarks))
        }
        (sources, stored) = (all, bytes)
    }

    /// What a copy of the shard carries.
    var copied: [UInt8] { Self.encode(sources, at: position, latest: Self.copiedMax) }

    private static func encode(_ sources: [Source], at position: Version, latest total: Int) -> [UInt8] {
        let count: Int = max(total / max(sources.count, 1), perSourceMin)
        var writer: ByteWriter = ByteWriter()
        writer.write(position)
        for source in sources {
            writer.write(source.id.slot)
            writer.write(source.id.epoch)
            writer.write(source.hasOwnMarks || source.table.idCount > count)
            writer.write(source.table.tail(latest: count))
        }
        return writer.bytes
    }

    var sourceCount: Int { sources.count }

    func find(_ request: RequestID) -> RememberedRequest? { sources.lazy.compactMap { $0.table.find(request) }.first }

    /// Whether the marks of any source pass the test.
    func anyMarks(_ test: (RequestTable) -> Bool) -> Bool { sources.contains { $0.hasOwnMarks && test($0.table) } }

    /// The first contents of the new shard's own table.
    private(set) lazy var marks: CopyTail = {
        let tails: [CopyTail] = sources.map { $0.table.tail(latest: 0) }
        // A mark is stored under its version, and two sources may have used the same.
        var (marks, free): ([RememberedRequest], Version) = ([], position)
        for mark in Self.highestMarks(in: tails) {
            let version: Version = min(mark.version, free)
            marks.append(
                RememberedRequest(request: mark.request, version: version, timestamp: mark.timestamp, answer: BriefAnswer()))
            free = Version(rawValue: version.rawValue &- 1)
        }
        let unmarked: [UnmarkedRequests] = tails.map(\.unmarked)
        return CopyTail(
            requests: marks.reversed(), forgotten: position,
            unmarked: UnmarkedRequests(
                clients: unmarked.map(\.clients).max() ?? .zero, coordinators: unmarked.map(\.coordinators).max() ?? .zero))
    }()

    /// For each origin, its highest number under its latest version. The latest come first.
    private static func highestMarks(in tails: [CopyTail]) -> [RememberedRequest] {
        var highest: [UInt64: RememberedRequest] = [:]
        for mark in tails.lazy.flatMap(\.requests) {
            let known: RememberedRequest = highest[mark.request.origin] ?? mark
            highest[mark.request.origin] = RememberedRequest(
                request: mark.request.number > known.request.number ? mark.request : known.request,
                version: max(mark.version, known.version), timestamp: max(mark.timestamp, known.timestamp), answer: BriefAnswer())
        }
        return highest.values.sorted { ($0.version, $0.request.origin) > ($1.version, $1.request.origin) }
    }
}
