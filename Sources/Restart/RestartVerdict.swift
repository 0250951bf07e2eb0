import TorcClient

/// How far a restart of all nodes has come. The reasons are for the operator, and name the way on.
enum RestartVerdict: Equatable {
    case succeeded(TorcStatus)
    /// Waiting may still help.
    case pending(String)
    case failed(String)

    /// - Parameter commands: the state of the command for each node of the plan.
    init(_ plan: RestartPlan, commands: [RestartProcess.State], _ survey: RingSurvey) {
        var (problems, isWaiting): ([(node: String, text: String)], Bool) = ([], false)
        for (node, state) in zip(plan.nodes, commands) {
            switch state {
            case .running:
                problems.append((node.id, "the command for \(node.id) is still running"))
                isWaiting = true
            case .failed(let how): problems.append((node.id, "the command for \(node.id) \(how)"))
            case .succeeded:
                guard let obstacle = survey.obstacle(afterRestarting: node) else { continue }
                problems.append((node.id, obstacle))
                isWaiting = true
            }
        }
        guard !problems.isEmpty else {
            self = Self.afterAllRestarts(plan, survey)
            return
        }
        let reason: String = problems.map(\.text).joined(separator: "; ") + Self.advice(for: problems.map(\.node), survey)
        self = isWaiting ? .pending(reason) : .failed(reason)
    }

    private static func afterAllRestarts(_ plan: RestartPlan, _ survey: RingSurvey) -> RestartVerdict {
        if let conflict = survey.protocolConflict { return .failed(conflict) }
        if let lost = plan.before.running.first(where: { survey.node($0.id) == nil }) {
            return .pending("\(lost.id) no longer answers")
        }
        // A view may be older than the one that has shown a node's restart.
        guard let view = survey.wholeView,
            plan.nodes.allSatisfy({ RingSurvey(views: [view]).obstacle(afterRestarting: $0) == nil })
        else { return .pending("the nodes have restarted, but do not all reach each other. Their logs say why") }
        if let step = view.waiting.first(where: { $0.what == "readiness" }) {
            return .pending("the nodes have restarted, but \(step.node) waits for \(step.waitingFor). Watch torc STATUS")
        }
        return view.servesAllSlots
            ? .succeeded(view) : .pending("the nodes have restarted, but some keys have no leader. Watch torc STATUS")
    }

    private static func advice(for nodes: [String], _ survey: RingSurvey) -> String {
        let (running, down): ([String], [String]) = (
            nodes.filter { survey.node($0) != nil }, nodes.filter { survey.node($0) == nil }
        )
        return (down.isEmpty ? "" : ". Read the log of \(down.joined(separator: ", ")), and start what is down")
            + (running.isEmpty ? "" : ". Go on with -all -only \(running.joined(separator: ","))")
    }
}
