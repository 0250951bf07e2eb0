import TorcBase
import TorcModel

/// Questions to several nodes that wait for their answers.
///
/// Invariant: `removeFinished` returns each completion once, when no node is awaited any more or the inquiry has timed out.
struct Inquiries<Answer> {
    typealias Completion = ([NodeID: Answer]) -> Void

    private struct Inquiry {
        let number: UInt64
        let since: Instant
        let waitMax: Duration
        let completion: Completion
        var awaited: [NodeID]
        var answers: [NodeID: Answer] = [:]
    }

    /// The timeout for a silent node.
    private static var silentMax: Duration { .milliseconds(500) }
    /// The timeout for a node that is alive but busy. It is shorter than a client's (5 s in `torc`).
    private static var busyMax: Duration { .seconds(3) }

    private var open: [Inquiry] = []
    private var lastNumber: UInt64 = 0

    var isEmpty: Bool { open.isEmpty }

    /// - Returns: the number under which the answers will come.
    mutating func begin(awaiting nodes: [NodeID], now: Instant, waitMax: Duration? = nil, _ completion: @escaping Completion)
        -> UInt64
    {
        lastNumber += 1
        open.append(
            Inquiry(number: lastNumber, since: now, waitMax: waitMax ?? Self.busyMax, completion: completion, awaited: nodes))
        return lastNumber
    }

    mutating func onAnswer(_ answer: Answer, from node: NodeID, number: UInt64) {
        guard let index = open.firstIndex(where: { $0.number == number }), open[index].awaited.contains(node) else { return }
        open[index].awaited.removeAll { $0 == node }
        open[index].answers[node] = answer
    }

    /// Stops waiting for `node`, whose connection has closed.
    mutating func forget(_ node: NodeID) {
        for index in open.indices { open[index].awaited.removeAll { $0 == node } }
    }

    /// Every tick.
    mutating func expire(now: Instant, isSilent: (NodeID) -> Bool) {
        for index in open.indices {
            let waited = now.since(open[index].since)
            guard waited >= Self.silentMax else { continue }
            let isOver: Bool = waited >= open[index].waitMax
            open[index].awaited.removeAll { isOver || isSilent($0) }
        }
    }

    /// Returns the completions for the caller to run, because they may begin new inquiries.
    mutating func removeFinished() -> [() -> Void] {
        // This runs in every tick, and a key path into a generic type is built anew at each use.
        guard !open.isEmpty else { return [] }
        let finished = open.filter(\.awaited.isEmpty)
        open.removeAll(where: \.awaited.isEmpty)
        return finished.map { inquiry in { inquiry.completion(inquiry.answers) } }
    }
}
