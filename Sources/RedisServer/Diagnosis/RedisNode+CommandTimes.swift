import TorcProtocol
import TorcRedis
import TorcRequests

/// LATENCY HISTOGRAM and the section `latencystats` of INFO, both about this node's clients.
extension RedisNode {
    private var timedCommands: [(name: String, counts: CommandCounters.Command)] {
        counters.named.filter { $0.counts.times.count > 0 }
    }

    func writeHistograms(_ command: RESPCommand, _ writer: inout RESPWriter) {
        let asked: Set<Substring> = Set((2..<command.count).map { Substring(command.slice($0).text.lowercased()) })
        let shown: [(name: String, counts: CommandCounters.Command)] = timedCommands.filter { name, _ in
            asked.isEmpty || asked.contains(name[...]) || asked.contains(name.prefix { $0 != "|" })
        }
        writer.map(shown.count)
        for (name, counts) in shown {
            writer.bulk(name)
            writer.map(2)
            writer.bulk("calls")
            writer.integer(Int64(clamping: counts.times.count))
            writer.bulk("histogram_usec")
            let rows: [(microseconds: UInt64, calls: UInt64)] = counts.times.cumulative
            writer.map(rows.count)
            for (microseconds, calls) in rows {
                writer.integer(Int64(clamping: microseconds))
                writer.integer(Int64(clamping: calls))
            }
        }
    }

    func latencyFields() -> [(String, String)] {
        let percentiles: [(label: String, permille: UInt64)] = [("p50", 500), ("p99", 990), ("p99.9", 999)]
        return timedCommands.map { name, counts in
            let figures: [String] = percentiles.map { "\($0.label)=\(counts.times.percentile(permille: $0.permille)).000" }
            return ("latency_percentiles_usec_" + name, figures.joined(separator: ","))
        }
    }
}
