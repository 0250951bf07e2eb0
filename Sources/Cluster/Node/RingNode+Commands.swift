import TorcModel
import TorcWire

/// Carries commands about the clients of the whole ring to the other nodes. Their meaning is the server's business.
extension RingNode {
    /// Shorter than the 2 s after which common Redis clients give up.
    private static let commandWaitMax: Duration = .seconds(1)
    /// A link carries a keep-alive every 200 ms.
    private static let commandSilenceMin: Duration = .milliseconds(500)

    /// Produces this node's rows for a command that another node passes on.
    package var answerCommand: (CommandQuestion) -> [ReplyRow] {
        get { surveys.answerCommand }
        set { surveys.answerCommand = newValue }
    }

    /// The linked nodes that understand commands.
    package var commandPeers: [NodeID] { linkedPeers.filter { features(of: $0).contains(.ringCommands) } }

    /// Sends a command to `commandPeers`, and calls `take` once with the rows that arrive in time, possibly at once.
    /// A node that is already silent gets the command too, since it may only be paused, but is not waited for.
    package func askPeers(_ question: CommandQuestion, _ take: @escaping ([NodeID: [ReplyRow]]) -> Void) {
        let peers: [NodeID] = commandPeers
        let awaited: [NodeID] = peers.filter { silence(of: $0).map { $0 < Self.commandSilenceMin } ?? false }
        // No inquiry has the number 0, so such answers are dropped.
        var number: UInt64 = 0
        if !awaited.isEmpty {
            number = surveys.answers.begin(awaiting: awaited, now: now, waitMax: Self.commandWaitMax) { answers in
                take(answers.compactMapValues { if case .rows(let rows) = $0 { rows } else { nil } })
            }
        }
        for node in peers { send(.question(number: number, .command(question)), to: node) }
        if awaited.isEmpty { take([:]) }
    }
}
