import TorcBase
import TorcClient

/// The status of a ring as people read it.
enum StatusTable {
    private static let header = [
        "NODE", "ADDRESS", "ZONE", "STATUS", "LIVENESS", "TARGETS", "HOLDS", "KEYS", "BYTES", "REQ/S", "P99", "VERSION", "COMMIT",
    ]
    /// Columns from here on are numbers, and end in line.
    private static let firstNumber = 5

    /// More that waits than this is shown in sum, by its kind.
    private static let waitingMax = 10

    /// - Parameter showsDetails: everything that waits, however much it is.
    static func lines(of status: TorcStatus, showsDetails: Bool = false) -> [String] {
        var lines: [String] = status.summary.map { [$0, ""] } ?? []
        if !status.ring.isEmpty {
            lines.append("ring: " + status.ring.map { "\($0.name) \($0.value)" }.joined(separator: ", "))
        }
        lines += Columns.lines(
            [header] + status.nodes.map { row($0) + load($0) },
            firstNumber: firstNumber)
        for node in status.nodes where node.isReader {
            let lag = node.figures.first { $0.name == "lag_ms" }.flatMap { UInt64($0.value) }
            lines.append("\(node.id) is a reader\(lag.map { ", at most \(milliseconds($0 * 1_000)) behind" } ?? "")")
        }
        let gateways: [Int] = status.nodes.flatMap(\.figures).filter { $0.name == "gateways" }.compactMap { Int($0.value) }
        if let count = gateways.max() { lines.append(count == 1 ? "1 gateway is connected" : "\(count) gateways are connected") }
        let isBrief: Bool = status.summary != nil && !showsDetails
        for warning in status.warnings where !isBrief || !warning.repeatsSummary {
            lines.append("warning: \(warning.node.isEmpty ? "ring" : warning.node): \(warning.text)")
        }
        if isBrief, !status.waiting.isEmpty {
            lines.append("STATUS -details lists what the nodes are waiting for")
        } else if showsDetails || status.waiting.count <= waitingMax {
            lines += status.waiting.map { "\($0.node.isEmpty ? "ring" : $0.node): \($0.what)\(reason($0))" }
        } else {
            lines += WaitingSum.sums(of: status.waiting).map(\.text) + ["STATUS -details shows each with its reason"]
        }
        if status.waiting.isEmpty, !status.warnings.contains(where: \.reportsWaiting) { lines.append("nothing waits") }
        return lines
    }

    private static func reason(_ item: TorcStatus.Waiting) -> String {
        item.waitingFor.isEmpty ? "" : ": waiting for \(item.waitingFor)"
    }

    private static func row(_ node: TorcStatus.Node) -> [String] {
        let numbers = [node.targets, node.holds, node.keys, node.bytes].map { $0.map(String.init) ?? "?" }
        return [node.id, node.addr, node.zone.isEmpty ? "-" : node.zone, node.status, node.liveness] + numbers
    }

    private static func load(_ node: TorcStatus.Node) -> [String] {
        [
            node.requestsPerSecond.map(String.init) ?? "?", node.p99Microseconds.map(milliseconds) ?? "-",
            node.version ?? "?", node.commit ?? "?",
        ]
    }

    /// With two digits that count, as in `0.25ms`, `1.3ms` and `12ms`.
    private static func milliseconds(_ microseconds: UInt64) -> String {
        if microseconds >= 9_950 { return "\((microseconds + 500) / 1_000)ms" }
        let (unit, digits) = microseconds >= 995 ? (UInt64(100), 1) : (10, 2)
        let rounded = (microseconds + unit / 2) / unit
        let scale: UInt64 = digits == 1 ? 10 : 100
        let fraction = String(rounded % scale)
        return "\(rounded / scale).\(String(repeating: "0", count: digits - fraction.count))\(fraction)ms"
    }
}

extension TorcStatus.Warning {
    /// True for the warning that copies are missing because nodes are down.
    var repeatsSummary: Bool { node.isEmpty && text.hasSuffix(" down") }
    /// True for the warning that requests wait for a held slot.
    fileprivate var reportsWaiting: Bool { text.split(separator: " ").contains("wait") }
}
