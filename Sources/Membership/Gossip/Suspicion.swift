import TorcBase
import TorcModel

/// A suspicion, which ends in a refutation or a death. Its timeout shrinks logarithmically as other nodes confirm it
/// (Lifeguard, section IV.B).
struct Suspicion {
    /// When the silence began: at the second unanswered ping, or when the rumor arrived. An answer from the suspect resets it.
    private(set) var start: Instant
    /// Different nodes, in the order in which they were heard, never empty.
    private(set) var accusers: [NodeID]
    /// An ack of this ping or a later one counts, however late it is: a paused suspect finds the pings in its socket.
    let firstSequence: UInt32
    /// When the final ping was sent, shortly before the deadline.
    private(set) var finalPingAt: Instant?

    init(start: Instant, accuser: NodeID, firstSequence: UInt32) {
        self.start = start
        accusers = [accuser]
        self.firstSequence = firstSequence
    }

    /// Whether `sequence` lies between `firstSequence` and `last`.
    func covers(_ sequence: UInt32, upTo last: UInt32) -> Bool {
        sequence &- firstSequence <= last &- firstSequence
    }

    /// - Returns: true if `accuser` counts as a new confirmation.
    mutating func confirm(by accuser: NodeID, countingUpTo confirmations: Int) -> Bool {
        guard accusers.count <= confirmations, !accusers.contains(accuser) else { return false }
        accusers.append(accuser)
        return true
    }

    /// The silence is known to have begun earlier.
    mutating func backdate(to instant: Instant) { start = min(start, instant) }

    mutating func restart(at instant: Instant) {
        start = instant
        finalPingAt = nil
    }

    mutating func noteFinalPing(at instant: Instant) { finalPingAt = instant }

    mutating func shift(by gap: Duration) {
        start = start + gap
        finalPingAt = finalPingAt.map { $0 + gap }
    }

    /// How long the suspect has to refute, in a ring of `nodes`.
    /// - Parameter confirmers: how many nodes could confirm. A small ring does not wait for more confirmations than that.
    func timeout(settings: MembershipSettings, nodes: Int, confirmers: Int) -> Duration {
        let least = settings.suspicionMin(nodes: nodes)
        let wanted = min(settings.suspicionConfirmations, confirmers)
        guard wanted > 0 else { return least }
        let most = least * settings.suspicionStretchMax
        let progress = Logarithm.base2Milli(accusers.count) * 1_000 / Logarithm.base2Milli(wanted + 1)
        return max(least, most - (most - least) * min(progress, 1_000) / 1_000)
    }
}
