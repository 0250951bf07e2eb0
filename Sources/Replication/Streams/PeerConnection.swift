import TorcBase
import TorcModel
import TorcWire

/// Another node as replication sees it: its connection, and when it was last heard.
package final class PeerConnection {
    /// Who answers at the other end of the present or last connection.
    package internal(set) var member: Member?
    /// Of `Peers`.
    var index = 0
    /// Numbers the connection; 0: there is none.
    package internal(set) var session: UInt64 = 0
    /// From when on its silence counts: when it was last heard, or when this process went on after a pause, in which it could not
    /// have heard anybody.
    var lastHeard: Instant
    /// When it said something last.
    private(set) var lastWord: Instant
    /// Since when its connection is broken and could not be opened again.
    var refusedSince: Instant?
    /// Whether it is about to stop, as it said on this connection.
    var isStopping = false
    /// Whether it is a read replica, by the ring records known here: it is asked for no confirmation.
    package internal(set) var isReader = false
    package internal(set) var isGateway: Bool = false

    /// The last round of confirmations that it is to be asked for.
    var wantedRound: UInt64 = 0
    // Confirmations for reads, on this connection
    var requestedRound: UInt64 = 0
    package internal(set) var confirmedRound: UInt64 = 0
    var lease: Lease = Lease()
    /// Kept as a lease is, but nothing is promised: it only says how lately the peer has confirmed (`EarlyAnswers`).
    var contact: Lease = Lease()

    /// Groups of shards whose epochs there are others than here, and of which it has not been told.
    var unlikeGroups: [Int] = []
    /// True if its next digests predate the founding plan that it was sent: it derives the configurations itself.
    package var skipsNextDigests: Bool = false

    // What goes out together, on this connection
    var appends: [Append] = []
    var appendBytes = 0
    var settled: [ShardPosition] = []
    var acknowledgements: [ShardPosition] = []

    // Requests of clients, on this connection
    /// Those that are gathered for it; nil: there are none.
    package var requests: SentRequests?
    /// What the last of them took that were sent together.
    package var requestBytes = 0
    /// What became of its own.
    package var responses = ResponseRun()

    package var isConnected: Bool { session != 0 }

    func openSession(_ number: UInt64, with member: Member, now: Instant) {
        session = number
        self.member = member
        hear(now: now)
        refusedSince = nil
        isStopping = false
        requestedRound = 0
    }

    func closeSession() {
        session = 0
        (lease, contact) = (Lease(), Lease())
        unlikeGroups.removeAll()
        appends.removeAll()
        appendBytes = 0
        settled.removeAll()
        acknowledgements.removeAll()
        requests = nil
        responses.removeAll()
    }

    init(lastHeard: Instant) {
        self.lastHeard = lastHeard
        lastWord = lastHeard
    }

    /// Since when it is out of reach; nil: it is not.
    /// - Parameter patience: how long it may say nothing.
    func lostSince(now: Instant, patience: Duration) -> Instant? {
        if !isConnected, let refusedSince { return refusedSince }
        let deadline = lastHeard + patience
        return now >= deadline ? deadline : nil
    }

    func hear(now: Instant) {
        lastHeard = now
        lastWord = now
    }
}
