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
            clients: UInt64(clamping: clients.memoryBytes))
    }

    private enum Figure {
        case count(UInt64)
        case ratio(UInt64, to: UInt64)
        case group([(String, Figure)])
    }

    /// The fields of Redis 7.2, in its order. Allocated memory is not told apart from resident memory.
    func writeMemoryFigures(_ writer: inout RESPWriter) {
        let use: MemoryUse = memoryUse
        let grown: UInt64 = use.resident - min(startupBytes, use.resident)
        let (zero, one, resident): (Figure, Figure, Figure) = (.count(0), .ratio(1, to: 1), .count(use.resident))
        var figures: [(String, Figure)] = [
            ("peak.allocated", .count(use.peak)), ("total.allocated", resident), ("startup.allocated", .count(startupBytes)),
            ("replication.backlog", zero), ("clients.slaves", zero), ("clients.normal", .count(use.clients)),
            ("cluster.links", zero), ("aof.buffer", zero), ("lua.caches", .count(UInt64(scripts.bytes))),
            ("functions.caches", zero),
        ]
        let tables: Figure = .group(["main", "expires", "slot-to-keys"].map { ("overhead.hashtable.\($0)", zero) })
        for (name, _) in keyspaceFields() { figures.append(("db.\(name.dropFirst(2))", tables)) }
        let totals: [(String, Figure)] = [
            ("overhead.total", .count(use.resident - use.data)), ("keys.count", .count(use.keys)),
            ("keys.bytes-per-key", .count(use.keys == 0 ? 0 : grown / use.keys)), ("dataset.bytes", .count(use.data)),
            ("dataset.percentage", .ratio(100 * use.data, to: use.resident)),
            ("peak.percentage", .ratio(100 * use.resident, to: use.peak)),
            ("allocator.allocated", resident), ("allocator.active", resident), ("allocator.resident", resident),
            ("allocator-fragmentation.ratio", one), ("allocator-fragmentation.bytes", zero),
            ("allocator-rss.ratio", one), ("allocator-rss.bytes", zero), ("rss-overhead.ratio", one),
            ("rss-overhead.bytes", zero),
            ("fragmentation", one), ("fragmentation.bytes", zero),
        ]
        write(.group(figures + totals), to: &writer)
    }

    private func write(_ figure: Figure, to writer: inout RESPWriter) {
        switch figure {
        case .count(let count): writer.integer(Int64(clamping: count))
        case .ratio(let part, let whole):
            let text: String = decimal(Double(part) / Double(max(whole, 1)))
            if writer.version == .three { writer.output.bytes += ",\(text)\r\n".utf8 } else { writer.bulk(text) }
        case .group(let figures):
            writer.map(figures.count)
            for (name, figure) in figures {
                writer.bulk(name)
                write(figure, to: &writer)
            }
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
