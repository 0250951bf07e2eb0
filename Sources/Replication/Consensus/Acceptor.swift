import TorcBase
import TorcModel
import TorcWire

/// What a member has promised and accepted about the successor of its shard's configuration: the acceptor of Paxos.
///
/// Invariants:
/// - once it has promised a ballot it promises and accepts nothing under a lower one;
/// - who has promised is *sealed*: it takes part in nothing of its epoch any more, until that has a successor;
/// - others hear what stands here only once it is on disk.
///
/// It knows nothing of the shard's log and of connections: `Paxos` asks it, and does what follows.
package struct Acceptor {
    /// The highest; nil: none.
    package private(set) var promised: Ballot?
    /// The latest; nil: nothing.
    package private(set) var accepted: Acceptance?
    /// Whether `accepted` is on disk.
    private(set) var isAcceptedDurably = false
    /// What is to be accepted once the log here reaches its base.
    private(set) var parked: Accept?
    /// The end of the read leases that the leader had been granted when the shard was sealed. Nothing is accepted before.
    var leasedUntil: Instant = .zero

    init() {}

    /// As it was on disk.
    init(promised: Ballot?, accepted: Acceptance?) {
        self.promised = promised
        self.accepted = accepted
        isAcceptedDurably = accepted != nil
    }

    var isSealed: Bool { promised != nil }
    var isUnused: Bool { promised == nil && accepted == nil && parked == nil }

    /// The promise that forbids to take part in `ballot`; nil: nothing does.
    func objection(to ballot: Ballot) -> Ballot? { promised.flatMap { $0 > ballot ? $0 : nil } }

    mutating func promise(_ ballot: Ballot) {
        promised = ballot
        if let parked, parked.ballot < ballot { self.parked = nil }
    }

    mutating func park(_ accept: Accept) { parked = accept }

    @discardableResult
    mutating func takeParked() -> Accept? {
        defer { parked = nil }
        return parked
    }

    mutating func accept(_ acceptance: Acceptance) {
        accepted = acceptance
        isAcceptedDurably = false
        parked = nil
    }

    /// - Returns: whether that is still what it has accepted last.
    mutating func noteDurable(_ acceptance: Acceptance) -> Bool {
        guard accepted == acceptance else { return false }
        isAcceptedDurably = true
        return true
    }
}
