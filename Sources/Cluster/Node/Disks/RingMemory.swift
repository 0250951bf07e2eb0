import TorcAdmin
import TorcBase
import TorcModel
import TorcStore

/// What a node keeps of its ring in its store, under `MetaKey.ring`: how many replicas, every record, and what the disk itself
/// has seen.
///
///     format 1 · replicas 1 · records · history · settings · users
///
/// The last three are optional values. This is on disk: do not change it.
struct RingMemory {
    private static let format: UInt8 = 2

    let replicas: Int
    let records: [RingRecord]
    let history: DiskHistory?
    let settings: RingSettings?
    let users: RingUsers?

    init(replicas: Int, records: [RingRecord], history: DiskHistory?, settings: RingSettings? = nil, users: RingUsers? = nil) {
        self.replicas = replicas
        self.records = records
        self.history = history
        self.settings = settings
        self.users = users
    }

    init(_ bytes: [UInt8]) throws(DecodeError) {
        var reader = ByteReader(bytes)
        guard try reader.readUInt8() == RingMemory.format else { throw .invalid("format") }
        replicas = Int(try reader.readUInt8())
        records = try reader.readArray(elementBytesMin: RingRecord.wireBytesMin)
        history = try reader.readOptional()
        settings = try reader.readOptional()
        users = try reader.readOptional()
    }

    var bytes: [UInt8] {
        var writer = ByteWriter()
        writer.write(RingMemory.format)
        writer.write(UInt8(clamping: replicas))
        writer.write(records)
        writer.write(history)
        writer.write(settings)
        writer.write(users)
        return writer.bytes
    }

    /// Nil: the store has none.
    static func load(from store: any Store) throws(StoreError) -> RingMemory? {
        var found: RingMemory?
        try store.loadMeta { (key, value) throws(StoreError) in
            guard key == .ring else { return }
            do throws(DecodeError) {
                found = try needsMigration(value) ? RingMemory(migrating: value) : RingMemory(value)
            } catch {
                throw StoreError("the data folder is damaged: ring records: \(error); give an empty -data")
            }
        }
        return found
    }
}
