import TorcBase
import TorcClient
import TorcConsole
import TorcProtocol
import TorcRingAccess

/// HOTKEYS: the busiest keys of the ring, as the dashboard shows them.
enum HotKeysCommand {
    static func run(_ place: RingPlace, printsJSON: Bool, _ printer: Printer) throws(CLIError) -> ExitCode {
        let report: JSONValue = try place.connect().retrying { server throws(CLIError) in
            try server.ask("GET", InsightRequest.hotKeys.rawValue)
            guard let report = try server.readAnswer().flatMap({ JSONReader.read($0) }) else {
                throw .refused("a server sent what is not a list of keys")
            }
            return report
        }
        if printsJSON { printer.line(report.bytes) } else { lines(of: report).forEach { printer.line($0) } }
        return .ok
    }

    static func lines(of report: JSONValue) -> [String] {
        let rows: [[String]] = (report["keys"]?.elements ?? []).map { key in
            func cell(_ name: String) -> String { VisibleText.line(key[name]?.text ?? "-") }
            let name: String = cell("key") + (key["truncated"] == .boolean(true) ? "…" : "")
            return [name] + ["database", "estimated_requests_per_second", "estimated_writes_per_second"].map(cell)
        }
        let table: [String] = Columns.lines([["KEY", "DATABASE", "REQUESTS/S", "WRITES/S"]] + rows, firstNumber: 1)
        let missing: [String] = (report["missing_nodes"]?.elements ?? []).compactMap(\.text)
        return (rows.isEmpty ? ["the sample has no key"] : table) + missing.map { "no answer from \(VisibleText.line($0))" }
    }
}
