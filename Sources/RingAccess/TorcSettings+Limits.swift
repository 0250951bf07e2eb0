import TorcClient
import TorcConsole

extension TorcSettings {
    /// The memory limits that keys of these sizes alone exceed.
    package func limitsExceeded(by sizes: [(database: Int, bytes: UInt64)]) -> [(text: String, evicts: Bool)] {
        var needs: [String: (limit: UInt64, bytes: UInt64, evicts: Bool)] = [:]
        for (target, bytes) in sizes {
            let own: TorcDatabaseSettings? = databases[target]
            let name: String = own?.maxmemory == nil ? "maxmemory" : "db\(target).maxmemory"
            needs[name, default: (own?.maxmemory ?? maxmemory, 0, false)].bytes += bytes
            let policy: String = (own?.evictionPolicy ?? evictionPolicy).rawValue
            if policy.hasPrefix("allkeys") { needs[name]?.evicts = true }
        }
        return needs.filter { $1.limit > 0 && $1.bytes > $1.limit }.map { name, need in
            let text: String =
                "the keys need about \(Amount.bytes(need.bytes)), but the ring's \(name) is \(Amount.bytes(need.limit))"
            return ("\(text): raise it with torc RING \(name)=SIZE", need.evicts)
        }
    }
}
