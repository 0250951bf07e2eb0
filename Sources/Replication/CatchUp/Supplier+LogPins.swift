import TorcBase
import TorcMembership
import TorcModel
import TorcStore
import TorcWire

/// Keeps a shard's log for the nodes that copy it. Each pin moves with its receiver, so even a long copy holds little log.
///
/// Invariant: `Replica.pinnedUntil` is no earlier than the end of any pin. Pins matter only for progress: a receiver that finds the
/// log trimmed compares again.
extension Supplier {
    /// Long enough for a receiver to come back for the log that was written while it copied.
    package static let pin = Duration.seconds(5)
    /// Bounds a pin that does not move: a repair never fetches the log.
    private static let pinnedWritesMax = 262_144

    /// How much longer the two sides of a copy wait for each other: a second for each 64 MiB that would be compared again.
    func patience(withCopyOf replica: Replica) -> Duration { .seconds(min(replica.bytes >> 26, 10)) }

    /// A node that copies the shard needs its log from now on. For a read replica it is kept no further than `-backlog` allows.
    func pinLog(of replica: Replica, for member: Member) {
        guard replicator.targets.readers.contains(member) else { return renewPin(of: replica, for: member.node) }
        replica.keptUntil = max(replica.keptUntil, now + Self.pin)
    }

    func renewPin(of replica: Replica, for node: NodeID) {
        var after = replica.logPins.first { $0.node == node }?.after ?? replica.log.commit
        if replica.log.count(after: after) > Self.pinnedWritesMax {
            after = replica.log[replica.log.count - Self.pinnedWritesMax - 1].version
        }
        setPin(of: replica, for: node, after: min(after, replica.log.commit))
    }

    /// `node` has asked for the log beyond `version`.
    func movePin(of replica: Replica, for node: NodeID, to version: Version) {
        if replica.logPins.contains(where: { $0.node == node }) { setPin(of: replica, for: node, after: version) }
    }

    /// `node` is complete up to `version`.
    func releasePin(of replica: Replica, for node: NodeID, at version: Version) {
        if !replica.logPins.isEmpty { replica.logPins.removeAll { $0.node == node && $0.after <= version } }
    }

    private func setPin(of replica: Replica, for node: NodeID, after: Version) {
        let pin = LogPin(node: node, after: after, until: now + Self.pin + patience(withCopyOf: replica))
        replica.logPins = replica.logPins.filter { $0.node != node && now < $0.until } + [pin]
        replica.pinnedUntil = max(replica.pinnedUntil, pin.until)
    }

    /// Keeps the entries from now on for at least `span`, so that this node still finds them after a crash.
    func pinOwnLog(of replica: Replica, for span: Duration) {
        guard !replica.logPins.contains(where: { $0.node == me.node && $0.until >= now + span }) else { return }
        let pin: LogPin = LogPin(node: me.node, after: replica.log.commit, until: now + span * 2)
        replica.logPins = replica.logPins.filter { now < $0.until } + [pin]
        replica.pinnedUntil = max(replica.pinnedUntil, pin.until)
        attend(replica)
    }

    func expirePins(of replica: Replica) {
        if replica.pinnedUntil != .zero, now >= replica.pinnedUntil {
            replica.pinnedUntil = .zero
            replica.logPins = []
        }
        if replica.keptUntil != .zero, now >= replica.keptUntil { replica.keptUntil = .zero }
    }

    /// How far a pinned log may be trimmed, up to `version`.
    /// - Parameter isFull: true if the backlog is full, in which case only pins count.
    @inline(never)
    func unpinned(of replica: Replica, through version: Version, isFull: Bool) -> Version {
        guard isFull || now >= replica.keptUntil else { return replica.log.start }
        return replica.logPins.reduce(version) { now < $1.until ? min($0, $1.after) : $0 }
    }
}
