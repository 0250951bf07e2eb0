import TorcBase
import TorcModel
import TorcWire

/// Read replicas that want to know in which shards they follow this node. Each is answered once a majority has confirmed that this node
/// still leads them.
struct ReaderQuestions {
    /// For so long who does not confirm is waited for; then the answer leaves those shards out.
    private static let patience = Duration.milliseconds(100)

    struct Question {
        let node: NodeID
        let askedAt: UInt64
        let round: UInt64
        let since: Instant
    }

    private var waiting: [Question] = []
    /// They leave behind the streams of the turn.
    private var answers: [(NodeID, Freshness)] = []

    var isEmpty: Bool { waiting.isEmpty && answers.isEmpty }

    /// One that is not answered yet is of no more use.
    mutating func add(_ question: Question) {
        waiting.removeAll { $0.node == question.node }
        waiting.append(question)
    }

    func isAnyOverdue(now: Instant) -> Bool { waiting.contains { now.since($0.since) >= Self.patience } }

    /// - Parameter round: the latest that all have confirmed.
    mutating func take(through round: UInt64, now: Instant) -> [Question] {
        guard !waiting.isEmpty else { return [] }
        let due = waiting.filter { $0.round <= round || now.since($0.since) >= Self.patience }
        waiting.removeAll { question in due.contains { $0.node == question.node } }
        return due
    }

    mutating func answer(_ node: NodeID, _ word: Freshness) { answers.append((node, word)) }

    mutating func takeAnswers() -> [(NodeID, Freshness)] {
        guard !answers.isEmpty else { return [] }
        defer { answers.removeAll() }
        return answers
    }
}
