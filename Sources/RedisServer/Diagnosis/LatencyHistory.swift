import TorcProtocol
import TorcRequests

/// The latency spikes of one kind of event, for LATENCY. The worst sample of each second is kept.
struct LatencyHistory {
    private static let samplesMax = 160

    /// The oldest first.
    private var samples: [(seconds: Int64, milliseconds: Int64)] = []
    /// The all-time maximum, including samples that were dropped.
    private var worst: Int64 = 0

    mutating func note(_ milliseconds: Int64, at seconds: Int64) {
        worst = max(worst, milliseconds)
        let before = samples.last?.seconds == seconds ? samples.removeLast().milliseconds : 0
        samples.append((seconds, max(before, milliseconds)))
        if samples.count > Self.samplesMax { samples.removeFirst() }
    }

    /// A row for each sample: its second and its milliseconds.
    var rows: [ReplyRow] { samples.map { ReplyRow([$0.seconds, $0.milliseconds]) } }

    /// The latest sample, then the worst one.
    func latestRow(of event: String) -> ReplyRow {
        ReplyRow([samples.last?.seconds ?? 0, samples.last?.milliseconds ?? 0, worst], bytes: Array(event.utf8))
    }

    /// LATENCY LATEST, from the `latestRow`s of some nodes.
    static func write(latest rows: [ReplyRow], to writer: inout RESPWriter) {
        let events: [[UInt8]: [ReplyRow]] = Dictionary(grouping: rows, by: \.bytes)
        writer.array(events.count)
        for (event, rows) in events.sorted(by: { $0.key.lexicographicallyPrecedes($1.key) }) {
            let latest: ReplyRow = rows.max { ($0[0], $0[1]) < ($1[0], $1[1]) } ?? ReplyRow()
            writer.array(4)
            writer.bulk(event)
            writer.integer(latest[0])
            writer.integer(latest[1])
            writer.integer(rows.map { $0[2] }.max() ?? 0)
        }
    }

    /// LATENCY HISTORY, from the `rows` of some nodes.
    static func write(history rows: [ReplyRow], to writer: inout RESPWriter) {
        var merged: LatencyHistory = LatencyHistory()
        for row in rows.sorted(by: { $0[0] < $1[0] }) { merged.note(row[1], at: row[0]) }
        writer.array(merged.samples.count)
        for sample in merged.samples {
            writer.array(2)
            writer.integer(sample.seconds)
            writer.integer(sample.milliseconds)
        }
    }
}
