import TorcConnections
import TorcModel
import TorcRedis
import TorcRequests

/// A transaction's outcome that has come before the answers to earlier commands.
struct HeldOutcome {
    let outcome: Outcome
    let server: NodeID
}

/// Transactions that publish. Their messages leave when their reply is written.
///
/// Invariant: a message may tell of the writes that its client sent before it, so such a reply is written only after all earlier ones.
/// The transaction itself does not wait for them.
extension RedisConversation {
    /// Larger messages go one transaction at a time, so that each finds out whether the links have room.
    private static let pipelinedBytesMax: Int = 4 << 10

    func maySend(publishing call: ProcedureCall) -> Bool {
        mayPublish
            || call.slot != nil && redis.channels.hasRoom
                && call.transaction?.nodeCommands.reduce(0) { $0 + $1.size } ?? 0 <= Self.pipelinedBytesMax
    }

    /// - Returns: whether the outcome is kept until its request is the oldest.
    func hold(_ outcome: Outcome, of call: ProcedureCall, _ sequence: UInt64, servedBy server: NodeID) -> Bool {
        guard sequence != answers.oldest, call.transaction?.publishes == true else { return false }
        heldOutcomes[sequence] = HeldOutcome(outcome: outcome, server: server)
        return true
    }

    /// To be called after a request has been answered.
    @inline(__always)
    func releaseHeldOutcomes() {
        while !heldOutcomes.isEmpty, case let sequence = answers.oldest, let held = heldOutcomes.removeValue(forKey: sequence) {
            finish(sequence, with: held.outcome, servedBy: held.server)
        }
    }

    /// Called when the connection closes, since the replies that these outcomes were waiting for will not arrive.
    func publishHeldOutcomes() {
        for (sequence, held) in exchange(&heldOutcomes, with: [:]).sorted(by: { $0.key < $1.key }) {
            clients.orphans.removeValue(forKey: ClientToken(place: place, sequence: sequence).rawValue)?(held.outcome)
        }
    }
}
