import TorcBase
import TorcConnections
import TorcModel
import TorcProtocol
import TorcRequests
import TorcWire

/// Asks all nodes for one kind of report. Clients that ask meanwhile share the round, so at most one is under way.
///
/// The first question starts the nodes' measurements. The round is repeated until they have results, for two seconds at most, so that
/// a single request from `curl` gets a useful answer.
final class InsightSurvey<Report: InsightReport> {
    private typealias Waiter = (visibility: KeyVisibility, take: ([UInt8]) -> Void)

    private static var patience: Duration { .seconds(2) }
    private static var retryDelay: Duration { .milliseconds(200) }

    private unowned let node: TorcNode
    private var waiters: [Waiter] = []
    private var deadline: Instant = .zero
    private var retryAt: Instant?

    init(_ node: TorcNode) { self.node = node }

    func request(for visibility: KeyVisibility, _ take: @escaping ([UInt8]) -> Void) {
        waiters.append((visibility, take))
        guard waiters.count == 1 else { return }
        deadline = node.now + Self.patience
        askAll()
    }

    func onTick(now: Instant) {
        guard let due = retryAt, now >= due else { return }
        retryAt = nil
        askAll()
    }

    private func askAll() {
        let question: CommandQuestion = Report.question.question()
        node.askPeers(question) { [unowned self] peers in
            var answers: [NodeID: [ReplyRow]] = peers.filter { !$0.value.isEmpty }
            answers[node.ownID] = node.insights.answer(question)
            conclude(answers)
        }
    }

    private func conclude(_ answers: [NodeID: [ReplyRow]]) {
        let report: Report = Report(answers)
        guard report.isSettled || node.now >= deadline else {
            retryAt = node.now + Self.retryDelay
            return
        }
        let missing: [String] = node.nodes.filter { answers[$0.node] == nil }.map(\.node.text)
        for waiter in exchange(&waiters, with: []) {
            var text: JSONObject = JSONObject()
            report.write(to: &text, for: waiter.visibility)
            text.add("missing_nodes", missing)
            waiter.take(text.line)
        }
    }
}
