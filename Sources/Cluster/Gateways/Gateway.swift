import TorcBase
import TorcModel

/// This node as a gateway: it holds no data and is not in the ring's records. It dials every node of the ring, learns from them who
/// leads each slot, and coordinates its clients' requests as any node does.
///
///     joining ── knows the ring, every slot, and all subscriptions ──▶ ready ── a signal, or the ring was lost ──▶ over
///
/// Invariant: a gateway never brings old knowledge back into a ring. One that has been out of touch with all nodes starts anew,
/// since the ring may have been restored from a backup in the meantime.
final class Gateway {
    /// Longer than a request lives, and than it takes to count as cut off: by then its clients have been sent away.
    private static let absenceMax: Duration = .seconds(2)
    /// About when gossip would say the same.
    private static let deadAfter: Duration = .seconds(5)

    let tunnels: Tunnels
    /// When it last heard a node of the ring; nil if it never has.
    private var lastContact: Instant?
    private unowned let local: any LinkEndpoint
    private let reach: ReachWatch

    init(_ local: any LinkEndpoint, router: LinkRouter, reach: ReachWatch) {
        (self.local, self.reach, tunnels) = (local, reach, Tunnels(local, router: router))
    }

    /// How long it has been out of touch, if that is too long to go on.
    var fatalAbsence: Duration? { lastContact.map { local.now.since($0) }.flatMap { $0 > Self.absenceMax ? $0 : nil } }

    /// A gateway takes no part in gossip, and goes by its own links.
    func liveness(of node: NodeID) -> Liveness? {
        guard local.ring.record(of: node) != nil else { return nil }
        let silence: Duration = reach.silence(of: node, now: local.now)
        if silence >= Self.deadAfter { return .dead }
        return local.isLinked(node) && silence < ReachWatch.quietMax ? .alive : .suspect
    }

    func onContact() { lastContact = local.now }

    func onTick() {
        let silence: Duration? = local.linkedNodes.compactMap(local.silence).min()
        // After a pause, what is read may be old, and its links may have closed long ago.
        if let silence, silence < ReachWatch.quietMax, !local.isInRing || !reach.hasJustResumed(now: local.now) { onContact() }
        tunnels.onTick { reach.silence(of: $0, now: local.now) >= ReachWatch.quietMax }
    }
}
