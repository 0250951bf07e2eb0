import TorcModel
import TorcProtocol
import TorcRedis
import TorcUV

/// MEMORY STATS and DOCTOR. Both describe this node's process and all copies that it holds.
extension RedisNode {
    private struct MemoryUse {
        let resident: UInt64
        let peak: UInt64
        let data: UInt64
        let keys: UInt64
        let clients: UInt64
    }

    private var memoryUse: MemoryUse {
        let resident: UInt64 = UInt64(Process.residentBytes)
        return MemoryUse(
            resident: resident, peak: max(UInt64(Process.usage(of: .process).residentBytesMax), resident),
            data: min(ring?.counts.bytes ?? 0, resident), keys: UInt64(clamping: ring?.counts.keys ?? 0),
            clients: UInt64(clamping: clients?.memoryBytes ?? 0))
    }

    func writeMemoryFigures(_ writer: inout RESPWriter) {
        let use: MemoryUse = memoryUse
        let grown: UInt64 = use.resident - min(startupBytes, use.resident)
        let counts: [(String, UInt64)] = [
            ("peak.allocated", use.peak), ("total.allocated", use.resident), ("startup.allocated", startupBytes),
            ("clients.normal", use.clients), ("lua.caches", UInt64(scripts.bytes)), ("overhead.total", use.resident - use.data),
            ("keys.count", use.keys), ("keys.bytes-per-key", use.keys == 0 ? 0 : grown / use.keys), ("dataset.bytes", use.data),
        ]
        let shares: [(String, UInt64, UInt64)] = [
            ("dataset.percentage", use.data, use.resident), ("peak.percentage", use.resident, use.peak),
        ]
        writer.map(counts.count + shares.count)
        for (name, count) in counts {
            writer.bulk(name)
            writer.integer(Int64(clamping: count))
        }
        for (name, part, whole) in shares {
            let text: String = decimal(100 * Double(part) / Double(max(whole, 1)))
            writer.bulk(name)
            if writer.version == .three { writer.output.bytes += ",\(text)\r\n".utf8 } else { writer.bulk(text) }
        }
    }

    var memoryReport: String {
        let use: MemoryUse = memoryUse
        return """
            This node uses \(readable(use.resident)) of memory, and used \(readable(use.peak)) at its peak.
            Its \(use.keys) keys and their values take \(readable(use.data)), and client buffers take \(readable(use.clients)).
            torc STATUS reports the nodes that exceed their -memory.

            """
    }
}
