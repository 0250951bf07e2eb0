import TorcBase
import TorcModel
import TorcWire

/// Another node as replication sees it: its connection, and when it was last heard.
package final class PeerConnection {
    /// The member at the other end of the current or latest connection.
    package internal(set) var member: Member?
    /// Its index in `Peers`.
    var index = 0
    /// The number of the connection; 0 if there is none.
    package internal(set) var session: UInt64 = 0
    /// The start of its silence: when it was last heard, or when this process resumed after a pause.
    var lastHeard: Instant
    /// When it last sent anything.
    private(set) var lastMessageAt: Instant
    /// Since when its connection is broken and could not be opened again.
    var refusedSince: Instant?
    /// Whether it has announced on this connection that it is stopping.
    var isStopping = false
    /// Whether it is still loading its data, as it has last said on this connection.
    var isLoading: Bool = false
    /// Whether the ring records list it as a read replica, which is never asked for confirmations.
    package internal(set) var isReader = false
    package internal(set) var isGateway: Bool = false

    /// The latest round of confirmations that includes it.
    var wantedRound: UInt64 = 0
    // Confirmations for reads, on this connection
    var requestedRound: UInt64 = 0
    package internal(set) var confirmedRound: UInt64 = 0
    var lease: Lease = Lease()
    /// Tracks how recently the peer has confirmed, like a lease but without a promise (`Confirmations.isInContact`).
    var contact: Lease = Lease()

    /// True if its next digest predates the founding plan that it was sent: it derives the configurations itself.
    package var skipsNextDigest: Bool = false

    // Output buffered for this connection
    var appends: [Append] = []
    var appendBytes = 0
    var settled: [ShardPosition] = []
    var acknowledgements: [ShardPosition] = []

    package var isConnected: Bool { session != 0 }

    func openSession(_ number: UInt64, with member: Member, now: Instant) {
        session = number
        self.member = member
        hear(now: now)
        refusedSince = nil
        (isStopping, isLoading) = (false, false)
        requestedRound = 0
    }

    func closeSession() {
        session = 0
        (lease, contact) = (Lease(), Lease())
        appends.removeAll()
        appendBytes = 0
        settled.removeAll()
        acknowledgements.removeAll()
    }

    init(lastHeard: Instant) {
        self.lastHeard = lastHeard
        lastMessageAt = lastHeard
    }

    /// Since when the peer has been unreachable; nil if it is reachable.
    /// - Parameter patience: how long it may be silent.
    func lostSince(now: Instant, patience: Duration) -> Instant? {
        if !isConnected, let refusedSince { return refusedSince }
        let deadline = lastHeard + patience
        return now >= deadline ? deadline : nil
    }

    func hear(now: Instant) {
        lastHeard = now
        lastMessageAt = now
    }
}
