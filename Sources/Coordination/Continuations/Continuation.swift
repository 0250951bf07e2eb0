import TorcBase
import TorcModel
import TorcRequests

/// A client's command that takes more than one request: it blocks, or its reply comes in pieces.
final class Continuation {
    /// The leader at which a waiter is queued.
    struct Registration: Equatable {
        let node: NodeID
        let session: UInt64?
        let epoch: Epoch
    }

    /// Stands for a blocked command in the wait queues of one slot.
    final class Waiter {
        let slot: Slot
        /// Identifies the waiter at its leader. A command's first waiter uses the command's token.
        let number: UInt64
        /// Orders the waiter in its queues.
        let since: Version
        var registration: Registration?

        init(in slot: Slot, number: UInt64, since: Version) { (self.slot, self.number, self.since) = (slot, number, since) }
    }

    private static let restartsMax: Int = 2

    let token: UInt64
    let slot: Slot
    var consistency: Consistency
    /// The next request to send.
    var procedure: Procedure
    var queues: [Wait.Line] = []
    /// False while an attempt is due or in flight.
    var isWaiting: Bool = false
    var waiters: [Waiter] = []
    /// When the leader or the majority of one of its slots became unreachable.
    var cutOffSince: Instant?
    /// True if the command must not block again after the request in flight.
    var isCancelled: Bool = false
    /// The reply so far, for a client that needs it whole.
    var pieces: [UInt8] = []
    /// How often a long reply may begin again after it has lost its snapshot.
    var restartsLeft: Int = 0
    var deadlineBucket: UInt64?

    init(_ token: UInt64, _ procedure: Procedure, in slot: Slot, _ consistency: Consistency) {
        (self.token, self.procedure, self.slot, self.consistency) = (token, procedure, slot, consistency)
        if procedure.manner == .alone, !procedure.isWrite { restartsLeft = Self.restartsMax }
    }
}
