import TorcBase
import TorcConnections
import TorcModel
import TorcProtocol
import TorcRequests

/// `GET /cluster/hot-keys`: the sum of the nodes' samples.
struct HotKeys: InsightReport {
    private struct Rate {
        var requests: Double = 0
        var writes: Double = 0
    }

    static let question: InsightQuestion = .hotKeys
    private static let sentMax: Int = 100
    private static let shownMax: Int = 20
    private static let windowMillisecondsMin: Int = 1_000

    private let windowMilliseconds: Int
    private var rates: [KeyLabel: Rate] = [:]

    /// One node's answer. The first row has the length of its window. The figures are on the wire: do not change their order.
    static func rows(of sampler: KeySampler, now: Instant) -> [ReplyRow] {
        [ReplyRow(figures: [Int(clamping: now.since(sampler.since).wholeMilliseconds)])]
            + sampler.top(sentMax).map { ReplyRow($0.key, figures: [$0.requests, $0.writes]) }
    }

    init(_ answers: [NodeID: [ReplyRow]]) {
        windowMilliseconds = answers.values.compactMap { $0.first?.count(0) }.min() ?? 0
        for rows in answers.values {
            let seconds: Double = Double(max(rows.first?.count(0) ?? 0, Self.windowMillisecondsMin)) / 1_000
            for row in rows.dropFirst().prefix(Self.sentMax) {
                guard let key = row.key else { continue }
                rates[key, default: Rate()].requests += Double(row.count(0)) / seconds
                rates[key, default: Rate()].writes += Double(row.count(1)) / seconds
            }
        }
    }

    var isSettled: Bool { windowMilliseconds >= Self.windowMillisecondsMin }

    func write(to text: inout JSONObject, for visibility: KeyVisibility) {
        func rounded(_ rate: Double) -> JSONValue { .number("\((rate * 10).rounded() / 10)") }
        let sorted: [(key: KeyLabel, value: Rate)] = rates.sorted { $0.value.requests > $1.value.requests }
        text.add("window_ms", windowMilliseconds)
        text.addObjects("keys", Array(sorted.filter { visibility.allows($0.key) }.prefix(Self.shownMax))) { item, object in
            item.key.write(to: &object)
            object.add(field: "estimated_requests_per_second", rounded(item.value.requests))
            object.add(field: "estimated_writes_per_second", rounded(item.value.writes))
        }
    }
}
