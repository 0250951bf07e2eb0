import TorcAdmin
import TorcBase
import TorcModel
import TorcServing
import TorcStorage
import TorcUV
import TorcWire

/// What the databases and the process take, for STATUS, INFO and metrics.
extension TorcNode {
    var databaseFigures: [DatabaseFigures] { ringNode.service.memory.databaseFigures() }

    func memoryRefusal(in database: Database) -> String? { ringNode.service.memory.refusal(in: database) }

    var resourceFigures: [StatusNotes.Figure] {
        let disk: DiskStore? = store as? DiskStore
        let figures: [(name: String, bytes: UInt64?)] = [
            ("resident_bytes", UInt64(Process.residentBytes)), ("resident_bytes_max", UInt64(memory.bytes)),
            ("disk_bytes", disk?.diskBytes), ("disk_free_bytes", disk?.freeDiskBytes),
        ]
        return figures.compactMap { name, bytes in bytes.map { StatusNotes.Figure(name: name, value: Int64(clamping: $0)) } }
    }

    func measureDatabases(_ text: inout MetricsText) {
        let (all, parameters): ([DatabaseFigures], Parameters) = (databaseFigures, ringParameters)
        func add(_ name: String, _ kind: MetricsText.Kind, _ help: String, _ value: (DatabaseFigures) -> UInt64) {
            text.add(name, kind, help, by: "database", all.map { ("\($0.number)", value($0)) })
        }
        add("torc_database_keys", .gauge, "Keys in the slots that this node leads.", \.keys)
        add("torc_database_bytes", .gauge, "Bytes that count against maxmemory.", \.bytes)
        add("torc_database_hits_total", .counter, "Keys that reads at this node found.", \.hits)
        add("torc_database_misses_total", .counter, "Keys that reads did not find.", \.misses)
        add("torc_database_evicted_keys_total", .counter, "Keys that this node has evicted.", \.evictedKeys)
        text.add(
            "torc_database_maxmemory_bytes", .gauge, "A database's own limit; 0: none.", by: "database",
            parameters.configuredDatabases.compactMap { number in
                parameters[Database(number: number)].maxmemory.map { ("\(number)", $0) }
            })
        text.add("torc_maxmemory_bytes", .gauge, "The shared maxmemory; 0: none.", parameters.maxmemory)
        if let disk = store as? DiskStore {
            text.add("torc_disk_used_bytes", .gauge, "RocksDB's tables and the log.", disk.diskBytes)
        }
    }
}
