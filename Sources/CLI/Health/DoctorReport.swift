import TorcBackupFiles
import TorcClient
import TorcConsole
import TorcProtocol

/// The findings of all nodes, and those that only a view of the whole ring gives.
///
/// Invariant: a node that could not be checked is named, so silence never passes for health.
struct DoctorReport {
    let status: TorcStatus
    private(set) var findings: [Finding] = []

    /// - Parameter checkups: the answer to `INSPECT`.
    init(_ status: TorcStatus, checkups: [JSONValue]) {
        self.status = status
        findings = checkups.flatMap { $0["findings"]?.elements.compactMap(Finding.init) ?? [] }.sorted { $0.node < $1.node }
        findings += copies + versions + unchecked(besides: Set(findings.map(\.node))) + overcommittedMachines(checkups)
    }

    init(asking ring: RingInspector, backups: (folder: String, store: BackupStore)?) throws(CLIError) {
        let status: TorcStatus = try ring.status()
        let checkups: [JSONValue]
        do { checkups = try ring.ask(.inspect(id: nil)).elements } catch { throw CLIError(error) }
        self.init(status, checkups: checkups)
        guard let (folder, store) = backups else { return }
        findings.append(BackupAge.check(folder, in: store, ring: status.ring.first { $0.name == "id" }?.value))
    }

    // MARK: Checks

    private var copies: [Finding] {
        var found: [Finding] = status.nodes.filter { $0.holds == nil }.map {
            Finding(.copies, .problem, node: $0.id, "it does not answer, and was not checked: start it, or check the network")
        }
        if status.waiting.contains(where: { $0.waitingFor.hasPrefix("an operator") }) {
            found.append(Finding(.copies, .problem, "some slots cannot go on by themselves: run torc REPAIR"))
        }
        found += status.warnings.filter { $0.node.isEmpty && !$0.repeatsSummary }.map { Finding(.copies, .warning, $0.text) }
        guard found.isEmpty else { return found }
        if status.unrest != nil { return [Finding(.copies, .warning, "slots are moving: torc WATCH shows the progress")] }
        if status.failuresTolerated == 0 {
            return [
                Finding(
                    .copies, .warning,
                    "keys have too few copies to survive a failure: run torc REPLICAS 3, with three nodes or more")
            ]
        }
        return [Finding(.copies, .ok, "every key has all its copies")]
    }

    private var versions: [Finding] {
        let groups: [String: [TorcStatus.Node]] = Dictionary(grouping: status.nodes.filter { $0.holds != nil }) {
            ($0.version ?? "?") + ($0.commit.map { " (\($0))" } ?? "")
        }
        guard groups.count > 1 else { return groups.keys.map { Finding(.versions, .ok, "the nodes run \($0)") } }
        let list: [String] = groups.map { "\($0) at \($1.map(\.id).joined(separator: ", "))" }.sorted()
        return [Finding(.versions, .warning, "the nodes run \(list.joined(separator: "; ")): finish the upgrade")]
    }

    private func unchecked(besides checked: Set<String>) -> [Finding] {
        status.nodes.filter { $0.holds != nil && !checked.contains($0.id) }.map {
            let text: String =
                "it was not checked, since it is too busy: see torc STATUS for its warnings"
            return Finding(.versions, .warning, node: $0.id, text)
        }
    }

    private func overcommittedMachines(_ checkups: [JSONValue]) -> [Finding] {
        let groups: [String?: [JSONValue]] = Dictionary(grouping: checkups) { checkup in
            status.nodes.first { $0.id == checkup["node"]?.text }?.figure("machine") ?? checkup["node"]?.text
        }
        return groups.values.compactMap { group -> Finding? in
            let wanted: UInt64 = group.reduce(0) { $0 &+ ($1["memory_bytes"]?.count ?? 0) }
            guard let present = group.first?["machine_memory_bytes"]?.count, wanted > present else { return nil }
            let names: String = group.compactMap { $0["node"]?.text }.sorted().joined(separator: ", ")
            return Finding(
                .memory, .warning,
                "\(names) may take \(Amount.bytes(wanted)) on a machine with \(Amount.bytes(present)): set a lower -memory")
        }.sorted { $0.text < $1.text }
    }

    // MARK: Output

    var json: JSONValue {
        .object([("summary", status.summary.map(JSONValue.string) ?? .null), ("findings", .array(findings.map(\.json)))])
    }

    func text(showsDetails: Bool) -> String {
        let lines: [String] = Finding.Check.allCases.flatMap { check -> [String] in
            let all: [Finding] = findings.filter { $0.check == check }
            let shown: [Finding] = all.filter { showsDetails || $0.level != .ok || $0.node.isEmpty }
            guard shown.isEmpty else { return Self.merged(shown).map(Self.line) }
            return all.isEmpty ? [] : [Self.line(Finding(check, .ok, "checked at \(Amount.count(all.count, "node"))"))]
        }
        return ((status.summary.map { [$0, ""] } ?? []) + lines).joined(separator: "\n")
    }

    /// Says once what several nodes have found.
    private static func merged(_ findings: [Finding]) -> [Finding] {
        findings.reduce(into: []) { result, finding in
            guard let index = result.firstIndex(where: { $0.text == finding.text }) else { return result.append(finding) }
            result[index].node += ", \(finding.node)"
        }
    }

    private static func line(_ finding: Finding) -> String {
        func padded(_ text: String, _ width: Int) -> String { text + String(repeating: " ", count: max(width - text.count, 1)) }
        let level: String = finding.level == .ok ? "ok" : finding.level.rawValue.uppercased()
        return padded(level, 9) + padded(finding.check.rawValue, 14) + (finding.node.isEmpty ? "" : "\(finding.node): ")
            + finding.text
    }
}
