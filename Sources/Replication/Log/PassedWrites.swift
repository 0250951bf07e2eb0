import TorcBase
import TorcModel
import TorcStore
import TorcWire

/// Writes that went straight into the table, without a log entry (`LoneShards`), until they are durable.
///
/// Invariant: while there are any, messages to peers are held back: one might tell of a write that a crash still undoes. Once all
/// are durable the messages leave in their order.
struct PassedWrites {
    private enum Phase: Equatable {
        /// All writes are durable.
        case none
        /// The latest write is in the batch of this turn.
        case open
        case committed(Ticket)
    }

    struct HeldMessage {
        let message: PeerMessage
        let node: NodeID
        let session: UInt64
    }

    private var phase = Phase.none
    private(set) var messages: [HeldMessage] = []
    /// Since when there has always been a write that was not durable.
    private var since = Instant.zero
    private var hasWarned = false

    var areNone: Bool { phase == .none }

    /// One more write goes into the batch of this turn.
    mutating func add(now: Instant) {
        if phase == .none { since = now }
        phase = .open
    }

    /// The batch of this turn was given to the store.
    mutating func commit(_ ticket: Ticket) { if phase == .open { phase = .committed(ticket) } }

    /// The batch that must be durable before anything leaves; nil: all are.
    func awaited(durable: Ticket) -> Ticket? {
        switch phase {
        case .none: nil
        case .open: .max
        case .committed(let ticket): ticket > durable ? ticket : nil
        }
    }

    mutating func hold(_ message: PeerMessage, to node: NodeID, session: UInt64) {
        messages.append(HeldMessage(message: message, node: node, session: session))
    }

    /// - Returns: what may leave now.
    mutating func settle(durable: Ticket) -> [HeldMessage] {
        guard case .committed = phase, awaited(durable: durable) == nil else { return [] }
        defer { messages.removeAll() }
        phase = .none
        return messages
    }

    /// Whether an operator is to hear, once, that the store is slow.
    mutating func mustWarn(now: Instant) -> Bool {
        guard phase != .none, now.since(since) >= .seconds(1) else {
            hasWarned = false
            return false
        }
        defer { hasWarned = true }
        return !hasWarned
    }
}
