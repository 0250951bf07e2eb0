import TorcClient
import TorcConsole

/// Decides whether a restart may begin, and for which nodes. It changes nothing in the ring.
struct RestartChecks {
    let ring: any RestartedRing
    let surveyor: RingSurveyor
    /// The ids that the operator has named; empty for all nodes.
    let only: [String]
    let timeout: Duration

    func planRolling(acceptsDowntime: Bool) throws(CLIError) -> RestartPlan {
        let status: TorcStatus = try ring.status()
        if let absent = status.nodes.first(where: { !$0.answers && !$0.isReader }) {
            let conflict: String? = surveyor.survey(after: status).protocolConflict
            throw Self.refusal(conflict ?? "\(absent.id) does not answer: start or forget it first", .keyNotFound)
        }
        let survey: RingSurvey = try settledSurvey()
        let nodes: [TorcStatus.Node] = try selectedNodes(of: survey)
        guard acceptsDowntime || status.copies >= 3 else {
            throw CLIError(
                message: "keys with fewer than three copies are unavailable while a node restarts: add -accept-downtime",
                code: .usage)
        }
        return RestartPlan(before: survey, nodes: nodes)
    }

    /// It accepts a ring that is partitioned, since it has to finish an upgrade that only some nodes have got.
    func planAtOnce() throws(CLIError) -> RestartPlan {
        var survey: RingSurvey = surveyor.survey(after: try ring.status())
        let absent: [TorcStatus.Node] = survey.absent.filter { !$0.isReader }
        if let node = absent.first(where: { only.isEmpty || only.contains($0.id) }) {
            let others: String = survey.running.map(\.id).joined(separator: ",")
            let alternative: String = others.isEmpty ? "" : ", or leave it out with -only \(others)"
            throw Self.refusal("\(node.id) does not answer: start or forget it first\(alternative)", .keyNotFound)
        }
        if absent.isEmpty, survey.wholeView != nil { survey = try settledSurvey() }
        let nodes: [TorcStatus.Node] = try selectedNodes(of: survey)
        if let node = nodes.first(where: { $0.keepsDataOnlyInMemory && !$0.isReader }) {
            throw Self.refusal("\(node.id) has -storage memory, so the ring could lose its keys: use -rolling", .usage)
        }
        if let node = nodes.first(where: leavesAtSIGTERM) {
            throw Self.refusal("\(node.id) has -on-term leave, so it would leave the ring instead of restarting", .usage)
        }
        return RestartPlan(before: survey, nodes: nodes, warnings: Self.warnings(about: survey))
    }

    private func settledSurvey() throws(CLIError) -> RingSurvey {
        RingSurvey(views: [try ring.waitUntilSettled(timeout: timeout) { _ in nil }])
    }

    private func selectedNodes(of survey: RingSurvey) throws(CLIError) -> [TorcStatus.Node] {
        if let unknown = only.first(where: { survey.node($0) == nil }) {
            throw Self.refusal("the ring has no running node \(unknown)", .usage)
        }
        return survey.running.filter { only.isEmpty || only.contains($0.id) }
    }

    /// False also if the user may not read the node's configuration.
    private func leavesAtSIGTERM(_ node: TorcStatus.Node) -> Bool {
        ring.configuration(of: node.id)?.split(separator: "\n").contains { $0.hasPrefix("on-term = \"leave\"") } ?? false
    }

    private static func warnings(about survey: RingSurvey) -> [String] {
        var warnings: [String] = survey.absent.map {
            "\($0.id) is down and is not restarted; give it the same release before it starts"
        }
        if survey.gatewayCount > 0 {
            warnings.append(
                "gateways are not restarted (\(survey.gatewayCount) connected); if the peer protocol changes, "
                    + "they serve nothing until they are upgraded")
        }
        if survey.views.contains(where: { $0.databases.contains { $0.durability == .async } }) {
            warnings.append("async databases can lose their latest writes when all nodes stop")
        }
        return warnings
    }

    private static func refusal(_ reason: String, _ code: ExitCode) -> CLIError {
        CLIError(message: "\(reason); nothing was restarted", code: code)
    }
}
