import TorcClient
import TorcConsole

/// RESTART -rolling: runs the operator's command for one node after another.
///
/// Invariant: the command runs only while the ring is settled, and only after the previous node has been seen with a new start time.
struct RollingRestart {
    let command: String
    let timeout: Duration
    let ring: any RestartedRing
    let surveyor: RingSurveyor
    let output: RestartOutput

    func run(_ plan: RestartPlan) throws(CLIError) {
        guard var status = plan.before.views.first else { return }
        var left: [String] = plan.nodes.map(\.id)
        while let node = status.nodes.first(where: { left.contains($0.id) }) {
            // Installing a package restarts all nodes of its machine.
            let neighbours: [TorcStatus.Node] = status.nodes.filter { left.contains($0.id) && $0.host == node.host }
            output.event("restarting", of: node.id)
            status = try restart(node, left: left)
            for restarted in neighbours where RingSurvey(views: [status]).obstacle(afterRestarting: restarted) == nil {
                left.removeAll { $0 == restarted.id }
                output.event("restarted", of: restarted.id)
            }
        }
        output.summary(of: status)
    }

    /// - Returns: the status of the ring once it has settled again.
    private func restart(_ node: TorcStatus.Node, left: [String]) throws(CLIError) -> TorcStatus {
        var advice: String = ". Go on with -only \(left.joined(separator: ","))"
        do throws(CLIError) {
            var process: RestartProcess = RestartProcess(command, for: node, readsInput: true)
            process.waitForExit()
            if case .failed(let how) = process.state { throw CLIError(message: "the command \(how)", code: .keyNotFound) }
            return try ring.waitUntilSettled(timeout: timeout) { status throws(CLIError) in
                let survey: RingSurvey = surveyor.survey(after: status)
                if let conflict = survey.protocolConflict {
                    advice = ""
                    throw CLIError(message: conflict, code: .keyNotFound)
                }
                if let obstacle = survey.obstacle(afterRestarting: node) { return obstacle }
                return RingSurvey(views: [status]).obstacle(afterRestarting: node) == nil
                    && survey.wholeView != nil ? nil : "\(node.id) has restarted, but not all nodes reach each other"
            }
        } catch {
            throw CLIError(message: "stopped at \(node.id): \(error.message)\(advice)", code: error.code)
        }
    }
}
