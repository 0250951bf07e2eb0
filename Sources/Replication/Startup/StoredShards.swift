import TorcBase
import TorcModel
import TorcStore

/// What a store has of its shards beside their tables and logs, in the present data format.
struct StoredShards {
    private(set) var records: [ShardID: [UInt8]] = [:]
    private(set) var progress: [ShardID: [UInt8]] = [:]
    /// By shard index.
    private(set) var requests: [[RememberedRequest]] = Array(repeating: [], count: ShardID.count)
    private(set) var tallies: [Slot: Tally] = [:]
    /// The shards whose records and progress the store still has in an earlier format.
    private(set) var migrated: [ShardID] = []
    /// The tallies that the store lacks for them.
    private(set) var migratedTallies: [Slot: Tally] = [:]

    init(of me: Member, in store: any Store) throws(StoreError) {
        try store.loadMeta { (key, value) throws(StoreError) in
            try Self.decoding(key) { () throws(DecodeError) in try add(value, under: key) }
        }
        migrated = records.filter { ShardMigration.isNeeded(by: $0.value) }.keys.sorted()
        for shard in migrated {
            try Self.decoding(.shard(shard)) { () throws(DecodeError) in
                let migration: ShardMigration = try ShardMigration(
                    shard, record: records[shard] ?? [], progress: progress[shard], requests: requests[shard.index], of: me,
                    in: store)
                (records[shard], progress[shard]) = (migration.record, migration.progress)
                migratedTallies[shard.firstSlot] = migration.tally
            }
        }
    }

    private mutating func add(_ value: [UInt8], under key: MetaKey) throws(DecodeError) {
        switch key {
        case .shard(let shard): records[shard] = value
        case .progress(let shard): progress[shard] = value
        case .request(let shard, _):
            var reader: ByteReader = ByteReader(value)
            requests[shard.index].append(try reader.read())
        case .tally(let slot): tallies[slot] = TallyRun.tally(of: slot, from: value)
        case .ring: break
        }
    }

    /// Reports a value that does not decode as damage to the folder.
    static func decoding(_ key: MetaKey, _ body: () throws(DecodeError) -> Void) throws(StoreError) {
        do { try body() } catch {
            throw StoreError("the data folder is damaged at \(key): \(error); restore it from another member")
        }
    }
}
