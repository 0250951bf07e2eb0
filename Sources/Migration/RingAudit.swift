import TorcRingAccess
import TorcSnapshot

/// Says how the ring differs from the source although an import has written every key. It is silent for a user who may not run INFO.
struct RingAudit {
    private let ring: RingServer
    private let evictedBefore: UInt64

    /// To be made before the first write.
    init(_ ring: RingServer) {
        (self.ring, evictedBefore) = (ring, Self.info(of: ring)["evicted_keys"].flatMap { UInt64($0) } ?? 0)
    }

    /// - Parameter shouldBeEmpty: whether a database of the ring stands for an empty one of the source.
    func warnings(shouldBeEmpty: (Int) -> Bool) -> [String] {
        let fields: [String: String] = Self.info(of: ring)
        func number(_ name: String) -> UInt64 { fields[name].flatMap { UInt64($0) } ?? 0 }
        let filled: [Int] = fields.keys.compactMap { $0.hasPrefix("db") ? Int($0.dropFirst(2)) : nil }.sorted()
        var lines: [String] = filled.filter(shouldBeEmpty).map {
            "database \($0) of the ring keeps its keys, since the source has none for it: run FLUSHDB there if they are outdated"
        }
        if number("evicted_keys") > evictedBefore || number("maxmemory") > 0 && number("used_memory") > number("maxmemory") {
            lines.append(
                "the ring has reached its maxmemory, and evicts keys or refuses writes: raise it, then compare with -verify")
        }
        return lines
    }

    private static func info(of ring: RingServer) -> [String: String] { (try? ring.ask(RedisRequest("INFO")).infoFields) ?? [:] }
}
