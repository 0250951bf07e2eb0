import TorcBase
import TorcModel
import TorcWire

/// What is being found out about this node and the others, for who wants to know how the ring is.
struct Surveys {
    /// How this node is.
    var rounds = StatusRounds()
    /// How all are.
    var statuses = Inquiries<NodeStatus>()
    /// What was asked of single nodes.
    var answers = Inquiries<PeerAnswer>()
    var answerCommand: (CommandQuestion) -> [ReplyRow] = { _ in [] }
    /// To be looked at again in the next tick.
    private var unfinished: [() -> Void] = []

    /// Its connection has ended.
    mutating func forget(_ node: NodeID) {
        statuses.forget(node)
        answers.forget(node)
    }

    /// Every tick.
    mutating func expire(now: Instant, isSilent: (NodeID) -> Bool) {
        statuses.expire(now: now, isSilent: isSilent)
        answers.expire(now: now, isSilent: isSilent)
    }

    /// What is over: each is to be called. Looked for in every turn, and mostly nobody has asked anything.
    mutating func takeFinished() -> [() -> Void] {
        statuses.isEmpty && answers.isEmpty ? [] : statuses.takeFinished() + answers.takeFinished()
    }

    mutating func lookAgain(_ look: @escaping () -> Void) { unfinished.append(look) }

    mutating func takeUnfinished() -> [() -> Void] {
        guard !unfinished.isEmpty else { return [] }
        defer { unfinished = [] }
        return unfinished
    }
}
