import TorcBase
import TorcModel

/// Primaries that this node believes to be out of reach, and who has not heard from them either.
///
/// Nobody is bound by that: it says only when to propose a failover, and to look whether there is anything to be taken over.
struct Suspicions {
    private var suspicions: [Member: LeaderSuspicion] = [:]
    /// Whether something was heard since the last look that may lead to a failover.
    private(set) var isLookDue = false
    private var nextLookAt = Instant.zero

    var isEmpty: Bool { suspicions.isEmpty }
    subscript(primary: Member) -> LeaderSuspicion? { suspicions[primary] }
    func contains(_ primary: Member) -> Bool { suspicions[primary] != nil }

    // MARK: Looking

    /// There is to be a look before the turn ends.
    mutating func hurry() { isLookDue = true }

    /// To be called with each look.
    /// - Parameter interval: how often there is one though nothing was heard.
    /// - Returns: whether it is time for such a one.
    mutating func beginLook(now: Instant, interval: Duration) -> Bool {
        isLookDue = false
        guard now >= nextLookAt else { return false }
        nextLookAt = now + interval
        return true
    }

    // MARK: Suspecting

    mutating func begin(_ primary: Member, since: Instant) {
        if suspicions[primary] == nil { suspicions[primary] = LeaderSuspicion(since: since) }
    }

    mutating func end(_ primary: Member) { if contains(primary) { suspicions[primary] = nil } }
    mutating func end(where isOver: (Member) -> Bool) { for primary in suspicions.keys where isOver(primary) { end(primary) } }
    mutating func endAll() { suspicions.removeAll() }

    /// A failover from it goes on.
    mutating func noteProgress(from primary: Member, now: Instant) { suspicions[primary]?.lastProgress = now }

    /// Whether others are to be asked about it now; then they are.
    mutating func mayPoll(about primary: Member, now: Instant, pause: Duration) -> Bool {
        guard let suspicion = suspicions[primary], suspicion.lastPoll.map({ now.since($0) >= pause }) ?? true else {
            return false
        }
        suspicions[primary]?.lastPoll = now
        return true
    }

    /// - Parameter heard: whether `node` has heard from the leader of late.
    mutating func noteAnswer(about primary: Member, heard: Bool, from node: NodeID, now: Instant) {
        guard contains(primary) else { return }
        suspicions[primary]?.agreed[node] = heard ? nil : now
        if !heard { hurry() }
    }
}
