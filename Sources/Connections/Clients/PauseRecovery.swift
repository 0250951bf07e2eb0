import TorcBase
import TorcUV

/// Holds the clients' requests while this node cannot trust what it knows: after it stood still (docs/design/requests.md),
/// and after it has founded a ring (docs/design/membership.md#a-second-ring).
///
/// Invariant: after a pause, no request runs whose client has closed its connection meanwhile, and none before the node has the ring's
/// latest users. A client that timed out may have written a newer value elsewhere, and a password may have been revoked.
package final class PauseRecovery {
    /// In milliseconds. A node without a majority cannot refresh its users, and still serves reads at `one`.
    private static let holdTimeMax: UInt64 = 2_000
    /// In milliseconds. Connections that have yet to be accepted, and ends that follow a large request, arrive within this time.
    private static let suspicionTime: UInt64 = 500
    /// So much input may have filled a socket, so that its FIN waits at the client behind more. That kernel buffers less than the upper bound.
    private static let cloggingBytes: Range<Int> = (16 << 10)..<(16 << 20)
    /// In milliseconds. Such a connection is read until it has been silent for this long.
    private static let drainedAfter: UInt64 = 50

    /// True while `admits` has to be asked.
    private(set) var isActive: Bool = false
    private unowned let clients: Clients
    private var isHolding: Bool = false
    private var held: [Int: ClientConnection] = [:]
    /// In the loop's time. It is 0 unless the node has been paused.
    private var suspectUntil: UInt64 = 0
    private var timer: Timer?

    init(_ clients: Clients) {
        self.clients = clients
        timer = Timer(clients.loop) { [unowned self] in if isHolding { release() } else { resumeHeld() } }
    }

    func close() {
        timer.take()?.close()
        (held, isActive) = ([:], false)
    }

    /// Holds all connections until `release`, or for that long.
    package func hold(for duration: Duration) {
        (isActive, isHolding) = (true, true)
        timer?.start(after: duration)
    }

    /// The node has stood still.
    package func begin() {
        hold(for: .milliseconds(Self.holdTimeMax))
        suspectUntil = .max
        clients.abandoned.drop(clients.connections.filter(\.isClosedByClient))
    }

    package func release() {
        guard exchange(&isHolding, with: false) else { return }
        if suspectUntil > 0 { suspectUntil = clients.loop.turnTime + Self.suspicionTime }
        resumeHeld()
    }

    private func resumeHeld() {
        if clients.loop.turnTime < suspectUntil {
            timer?.start(after: .milliseconds(Self.drainedAfter))
        } else {
            (isActive, suspectUntil) = (false, 0)
        }
        for (_, connection) in exchange(&held, with: [:]).sorted(by: { $0.key < $1.key }) { clients.goOnNextTurn(connection) }
    }

    /// Whether a held connection is read beyond the usual bound, to find its end.
    func drains(_ connection: ClientConnection) -> Bool {
        suspectUntil > 0 && Self.cloggingBytes.contains(connection.conversation.pendingBytes)
            && clients.inputBytes < clients.limits.inputBytesMax / 2
    }

    /// - Returns: false if the connection is held or has been dropped.
    func admits(_ connection: ClientConnection) -> Bool {
        if suspectUntil > 0, connection.isClosedByClient {
            clients.abandoned.drop([connection])
            return false
        }
        guard isHolding || drains(connection) && clients.loop.turnTime < connection.lastRead + Self.drainedAfter else {
            return true
        }
        held[connection.place] = connection
        return false
    }
}
