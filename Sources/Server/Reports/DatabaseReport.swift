import TorcAdmin
import TorcModel
import TorcProtocol
import TorcServing
import TorcWire

/// One database in STATUS: its settings, and the sums of what the nodes say of it.
struct DatabaseReport {
    let figures: DatabaseFigures
    let settings: Parameters.OfDatabase
    /// The bound of the databases that have none of their own.
    let ringMaxmemory: UInt64
    /// Nil for a database 0 that is spread over the slots, even in a ring of one shard: released programs rely on that.
    let leader: NodeID?

    /// Database 0, and each other one that has keys or settings or has been read.
    static func all(
        from statuses: some Sequence<NodeStatus>, _ parameters: Parameters, _ layout: DatabaseLayout, leader: (Slot) -> NodeID?
    ) -> [DatabaseReport] {
        /// Nil if the database has no single leader.
        func anySlot(of database: Database) -> Slot? { layout == .oneShard ? database.slot(of: []) : database.slot }
        var sums: [UInt8: DatabaseFigures] = [:]
        for number in [0] + parameters.configuredDatabases { sums[number] = DatabaseFigures(number: number) }
        for part in statuses.flatMap(\.notes.databases) {
            let known: DatabaseFigures = sums[part.number] ?? DatabaseFigures(number: part.number)
            var sum: DatabaseFigures = known
            sum.add(part)
            // While its slot changes hands, the old leader and the new one may both report a database.
            if anySlot(of: layout.resolve(Database(number: part.number))) != nil {
                (sum.keys, sum.bytes) = (max(known.keys, part.keys), max(known.bytes, part.bytes))
            }
            sums[part.number] = sum
        }
        return sums.values.sorted { $0.number < $1.number }.map { figures in
            let database: Database = layout.resolve(Database(number: figures.number))
            return DatabaseReport(
                figures: figures, settings: parameters[database], ringMaxmemory: parameters.maxmemory,
                leader: database.slot.flatMap(leader))
        }
    }

    func write(to object: inout JSONObject) {
        object.add("number", Int(figures.number))
        object.add("keys", Int(clamping: figures.keys))
        object.add("bytes", Int(clamping: figures.bytes))
        object.add("maxmemory", Int(clamping: settings.maxmemory ?? ringMaxmemory))
        object.add("shares_maxmemory", settings.maxmemory == nil && ringMaxmemory > 0)
        object.add("maxmemory_policy", settings.policy.name)
        object.add("durability", settings.durability.name)
        object.add("hits", Int(clamping: figures.hits))
        object.add("misses", Int(clamping: figures.misses))
        object.add("evicted_keys", Int(clamping: figures.evictedKeys))
        object.add("leader", leader?.text)
    }
}
