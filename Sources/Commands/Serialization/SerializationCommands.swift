import TorcBase
import TorcEngine
import TorcModel
import TorcRDB
import TorcRedis

/// DUMP and RESTORE.
enum SerializationCommands {
    /// Redis's MIGRATE sends RESTORE-ASKING if it runs in a cluster.
    static let table: [String: Handler] = ["dump": dump, "restore": restore, "restore-asking": restore]

    private static func dump(_ context: Context) throws(RedisFault) {
        let entry: DraftEntry = try context.key(1)
        guard entry.isThere else { return context.reply.null() }
        let pageBytes: UInt64 = entry.head?.pageBytes ?? 0
        // A sorted set stores each member twice, so only a collection of twice the limit is sure not to fit.
        guard pageBytes <= 2 * Limits.replyBytesMax else { throw RedisFault(.procedureTooLarge) }
        try context.expect(bytes: entry.bytes.count + Int(pageBytes))
        let payload: [UInt8] = DumpPayload.encode(try context.load(entry))
        context.reply.bulk(payload)
        try context.spend(bytes: payload.count)
    }

    private static func restore(_ context: Context) throws(RedisFault) {
        let options: RestoreOptions = try RestoreOptions(context)
        let entry: DraftEntry = try context.key(1)
        guard options.replaces || !entry.isThere else { throw RedisFault("BUSYKEY Target key name already exists.") }
        let expiry: Timestamp? = try options.expiry(in: context)
        let value: RDBValue = try decode(context[3], in: context)
        context.reply.ok()
        if let expiry, expiry <= context.now { return context.delete(entry) }
        // Redis deletes what it replaces, so the key is always new.
        if entry.isThere { context.draft.remove(entry) }
        try context.create(value, at: entry)
        if let expiry { context.draft.setExpiry(expiry, of: entry) }
        context.draft.note(.restore, of: entry)
    }

    /// Decoding cannot be interrupted, and a short payload can hold a large value. So the first attempt has a budget that is safe on
    /// the node's loop, and the command leaves the loop for the second.
    private static func decode(_ payload: Bytes, in context: Context) throws(RedisFault) -> RDBValue {
        try context.expect(bytes: payload.count)
        for bytesMax in [Context.bytesAtOnceMax, Limits.effectBytesMax] where payload.count <= bytesMax {
            try context.expect(bytes: bytesMax)
            try context.spend(bytes: payload.count)
            do {
                return try DumpPayload.decode(payload, bytesMax: bytesMax)
            } catch {
                guard error == .tooLarge else { throw RedisFault(rdb: error) }
            }
        }
        throw RedisFault(rdb: .tooLarge)
    }
}
