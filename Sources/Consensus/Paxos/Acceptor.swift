import TorcBase
import TorcModel
import TorcWire

/// What a member has promised and accepted about the successor of its shard's configuration: the acceptor of Paxos.
///
/// Invariants:
/// - once it has promised a ballot it promises and accepts nothing under a lower one;
/// - a member that has promised is *sealed*: it takes no further part in its epoch;
/// - this state is on disk before other nodes learn of it.
///
/// `Paxos` connects it to the log and the network.
package struct Acceptor {
    /// The highest ballot promised.
    package private(set) var promised: Ballot?
    /// The latest value accepted.
    package private(set) var accepted: Acceptance?
    /// Whether `accepted` is on disk.
    package private(set) var isAcceptedDurably: Bool = false
    /// A request that waits for the local log to reach its base.
    package private(set) var parked: Accept?
    /// The end of the read leases that the leader had been granted when the shard was sealed. Nothing is accepted before.
    package var leasedUntil: Instant = .zero

    package init() {}

    /// Restores the state from disk.
    package init(promised: Ballot?, accepted: Acceptance?) {
        self.promised = promised
        self.accepted = accepted
        isAcceptedDurably = accepted != nil
    }

    package var isUnused: Bool { promised == nil && accepted == nil && parked == nil }

    /// The higher ballot that was promised, if there is one.
    package func objection(to ballot: Ballot) -> Ballot? { promised.flatMap { $0 > ballot ? $0 : nil } }

    package mutating func promise(_ ballot: Ballot) {
        promised = ballot
        if let parked, parked.ballot < ballot { self.parked = nil }
    }

    package mutating func park(_ accept: Accept) { parked = accept }

    @discardableResult
    package mutating func takeParked() -> Accept? {
        defer { parked = nil }
        return parked
    }

    package mutating func accept(_ acceptance: Acceptance) {
        accepted = acceptance
        isAcceptedDurably = false
        parked = nil
    }

    /// - Returns: true if `acceptance` is still the latest.
    package mutating func noteDurable(_ acceptance: Acceptance) -> Bool {
        guard accepted == acceptance else { return false }
        isAcceptedDurably = true
        return true
    }
}
