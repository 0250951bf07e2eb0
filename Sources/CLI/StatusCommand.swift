import TorcClient
import TorcConsole

/// STATUS: shows how the ring is, or waits until it is as asked.
struct StatusCommand {
    let question: StatusQuestion

    func run(_ ring: RingInspector, printsJSON: Bool, _ printer: Printer) throws(CLIError) -> ExitCode {
        let status: TorcStatus =
            if question.goal == .settled {
                // Nodes that have not come yet are unknown to the ring.
                try ring.waitUntilSettled(timeout: question.timeout) {
                    $0.nodes.count < question.nodesMin ? "the ring has \($0.nodes.count) of \(question.nodesMin) nodes" : nil
                }
            } else {
                try ring.status()
            }
        for line in printsJSON ? [status.json] : StatusTable.lines(of: status, showsDetails: question.showsDetails) {
            printer.line(line)
        }
        return .ok
    }
}
