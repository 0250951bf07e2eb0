import TorcModel
import TorcRequests
import TorcWire

/// Asks several nodes at once, this one included, and gathers the answers that arrive in time.
package final class Surveys {
    /// Every link carries a keep-alive several times a second.
    private static let silenceMin: Duration = .seconds(1)
    /// Shorter than the 2 s after which common Redis clients give up.
    private static let commandWaitMax: Duration = .seconds(1)
    private static let commandSilenceMin: Duration = .milliseconds(500)

    private var statuses: Inquiries<NodeStatus> = Inquiries()
    private var answers: Inquiries<PeerAnswer> = Inquiries()
    private var retries: [() -> Void] = []
    private unowned let local: any SurveyedNode

    package init(_ local: any SurveyedNode) { self.local = local }

    // MARK: Asking

    package func canAsk(_ node: NodeID) -> Bool { node == local.me || local.isLinked(node) }

    package func ask(
        _ questions: [(node: NodeID, question: PeerQuestion)], _ completion: @escaping ([NodeID: PeerAnswer]) -> Void
    ) {
        local.requestEndOfTurn()
        let number: UInt64 = answers.begin(awaiting: questions.map(\.node), now: local.now, completion)
        for (node, question) in questions {
            if node == local.me {
                local.answer(question) { [unowned self] in onAnswer($0, from: node, number: number) }
            } else {
                local.send(.question(number: number, question), to: node)
            }
        }
    }

    /// Sends a command about clients to all linked peers, and completes with the rows that arrive in time, possibly at once.
    /// A node that is already silent gets the command too, since it may only be paused, but is not waited for.
    package func askPeers(_ question: CommandQuestion, _ completion: @escaping ([NodeID: [ReplyRow]]) -> Void) {
        let peers: [NodeID] = local.linkedPeers
        let awaited: [NodeID] = peers.filter { local.silence(of: $0).map { $0 < Self.commandSilenceMin } ?? false }
        // No inquiry has the number 0, so such answers are dropped.
        var number: UInt64 = 0
        if !awaited.isEmpty {
            local.requestEndOfTurn()
            number = answers.begin(awaiting: awaited, now: local.now, waitMax: Self.commandWaitMax) { answers in
                completion(answers.compactMapValues { if case .rows(let rows) = $0 { rows } else { nil } })
            }
        }
        for node in peers { local.send(.question(number: number, .command(question)), to: node) }
        if awaited.isEmpty { completion([:]) }
    }

    package func requestStatuses(_ completion: @escaping ([NodeID: NodeStatus]) -> Void) {
        local.requestEndOfTurn()
        let number: UInt64 = statuses.begin(awaiting: local.linkedNodes + [local.me], now: local.now, completion)
        for node in local.linkedNodes { local.send(.statusRequest(number: number), to: node) }
        local.requestStatus { [unowned self] in onStatus($0, from: local.me, number: number) }
    }

    package func retryNextTick(_ retry: @escaping () -> Void) { retries.append(retry) }

    // MARK: Inputs

    package func onAnswer(_ answer: PeerAnswer, from node: NodeID, number: UInt64) {
        answers.onAnswer(answer, from: node, number: number)
    }

    package func onStatus(_ status: NodeStatus, from node: NodeID, number: UInt64) {
        statuses.onAnswer(status, from: node, number: number)
    }

    package func onLinkClosed(with node: NodeID) {
        statuses.forget(node)
        answers.forget(node)
    }

    package func onTick() {
        statuses.expire(now: local.now, isSilent: isSilent)
        answers.expire(now: local.now, isSilent: isSilent)
        for retry in exchange(&retries, with: []) { retry() }
    }

    package var isIdle: Bool { statuses.isEmpty && answers.isEmpty }

    package func endTurn() {
        for complete in statuses.removeFinished() + answers.removeFinished() { complete() }
    }

    private func isSilent(_ node: NodeID) -> Bool {
        node != local.me && (local.silence(of: node).map { $0 >= Self.silenceMin } ?? true)
    }
}

/// Gives this node's own answers, at once or in a later turn.
package protocol SurveyedNode: LocalNode {
    func answer(_ question: PeerQuestion, _ completion: @escaping (PeerAnswer) -> Void)
    func requestStatus(_ completion: @escaping (NodeStatus) -> Void)
}
