import TorcBase
import TorcConnections
import TorcModel
import TorcProtocol
import TorcRequests

/// `GET /cluster/largest-keys`: the sum of the nodes' scans.
struct LargestKeys: InsightReport {
    /// One node's answer. The first row has the totals. The order of the figures is on the wire: do not change it.
    struct Part {
        let rows: [ReplyRow]

        /// - Parameter keysLeft: nil if the summary covers all keys.
        init(_ summary: SizeSummary, age: Duration, keysLeft: Int?) {
            let totals: [Int?] = [summary.keyCount, summary.bytes, Int(clamping: age.wholeMilliseconds), keysLeft]
            var rows: [ReplyRow] = [ReplyRow(figures: totals)]
            rows += summary.largest.map { ReplyRow($0.label, figures: [$0.bytes, nil, Int($0.kind.rawValue)]) }
            rows += summary.prefixes.top(prefixesSentMax).map { ReplyRow($0.item, figures: [$0.count.weight, $0.count.extra]) }
            self.rows = rows
        }
    }

    static let question: InsightQuestion = .largestKeys
    private static let prefixesSentMax: Int = 200
    private static let shownMax: Int = 20

    private let totals: [ReplyRow]
    private var keys: [SizeSummary.Key] = []
    private var prefixes: [KeyLabel: (bytes: Int, keys: Int)] = [:]

    init(_ answers: [NodeID: [ReplyRow]]) {
        totals = answers.values.compactMap(\.first)
        for row in answers.values.flatMap({ $0.dropFirst() }) {
            guard let label = row.key else { continue }
            if let count = row.figure(1) {
                let sum: (bytes: Int, keys: Int) = prefixes[label] ?? (0, 0)
                prefixes[label] = (sum.bytes &+ row.count(0), sum.keys &+ count)
            } else if let kind = CollectionHead.Kind(rawValue: UInt8(clamping: row.count(2))) {
                keys.append(SizeSummary.Key(label: label, bytes: row.count(0), kind: kind))
            }
        }
    }

    var isSettled: Bool { totals.allSatisfy { $0.figure(3) == nil } }

    func write(to text: inout JSONObject, for visibility: KeyVisibility) {
        func sum(_ index: Int) -> Int { totals.reduce(0) { $0 &+ $1.count(index) } }
        text.add("complete", isSettled)
        text.add("keys_scanned", sum(0))
        text.add("keys_left", sum(3))
        text.add("bytes_scanned", sum(1))
        text.add("age_ms", totals.map { $0.count(2) }.max() ?? 0)
        let largest: [SizeSummary.Key] = keys.filter { visibility.allows($0.label) }.sorted {
            $0.bytes != $1.bytes ? $0.bytes > $1.bytes : $0.label.name.lexicographicallyPrecedes($1.label.name)
        }
        text.addObjects("keys", Array(largest.prefix(Self.shownMax))) { key, object in
            key.label.write(to: &object)
            object.add("type", CollectionHead(key.kind).typeName)
            object.add("bytes", key.bytes)
        }
        text.addObjects("prefixes", shownPrefixes(for: visibility)) { label, object in
            object.add("database", Int(label.database))
            object.add("prefix", label.name)
            object.add("estimated_keys", prefixes[label]?.keys)
            object.add("estimated_bytes", prefixes[label]?.bytes)
        }
    }

    /// Leaves out a nested prefix that is a single key, such as `user:17:`, or that covers less than 1 % of its parent.
    private func shownPrefixes(for visibility: KeyVisibility) -> [KeyLabel] {
        let telling: [KeyLabel: (bytes: Int, keys: Int)] = prefixes.filter { label, size in
            guard let colon = label.name.dropLast().firstIndex(of: UInt8(ascii: ":")) else { return true }
            let parent: KeyLabel = KeyLabel(label.name[...colon], database: label.database, isPartial: true)
            return size.keys > 1 && size.bytes >= (prefixes[parent]?.bytes ?? 0) / 100
        }
        let sorted: [KeyLabel] = telling.sorted {
            $0.value.bytes != $1.value.bytes
                ? $0.value.bytes > $1.value.bytes : $0.key.name.lexicographicallyPrecedes($1.key.name)
        }.map(\.key)
        return Array(sorted.filter { visibility.allows($0) }.prefix(Self.shownMax))
    }
}
