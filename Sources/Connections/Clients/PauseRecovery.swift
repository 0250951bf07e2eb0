import TorcBase
import TorcUV

/// Protects clients from what they sent while the node stood still (docs/design/consistency.md#abandoned-requests).
///
/// Invariant: after a pause, no request runs whose client has closed its connection meanwhile, and none before the node has the ring's
/// latest users. A client that timed out may have written a newer value elsewhere, and a password may have been revoked.
package final class PauseRecovery {
    /// In milliseconds. A node without a majority cannot refresh its users, and still serves reads at `one`.
    private static let holdTimeMax: UInt64 = 2_000
    /// In milliseconds. Connections that have yet to be accepted, and ends that follow a large request, arrive within this time.
    private static let suspicionTime: UInt64 = 500

    /// True while `admits` has to be asked.
    private(set) var isActive: Bool = false
    /// How many connections have been dropped with open requests.
    package private(set) var abandonedCount: Int = 0
    private unowned let clients: Clients
    /// Nil unless connections are being held.
    private var held: [ClientConnection]?
    private var timer: Timer?

    init(_ clients: Clients) {
        self.clients = clients
        timer = Timer(clients.loop) { [unowned self] in if held == nil { isActive = false } else { release() } }
    }

    func close() {
        timer.take()?.close()
        (held, isActive) = (nil, false)
    }

    /// Holds all connections until `release`.
    package func begin() {
        (isActive, held) = (true, held ?? [])
        timer?.start(after: .milliseconds(Self.holdTimeMax))
        drop(clients.connections.filter(\.isClosedByClient))
    }

    /// Called when the node has refreshed its users, or failed to.
    package func release() {
        guard let connections = held.take() else { return }
        timer?.start(after: .milliseconds(Self.suspicionTime))
        for connection in connections { clients.goOnNextTurn(connection) }
    }

    /// - Returns: false if the connection is held or has been dropped.
    func admits(_ connection: ClientConnection) -> Bool {
        guard !connection.isClosedByClient else {
            drop([connection])
            return false
        }
        held?.append(connection)
        return held == nil
    }

    private func drop(_ connections: [ClientConnection]) {
        let ends: [UInt64] = connections.filter { $0.conversation.openRequests > 0 }
            .map { ClientToken(place: $0.place, sequence: $0.nextSequence).rawValue }
        for connection in connections { connection.drop() }
        abandonedCount += ends.count
        clients.requests?.abandonRequests(before: ends)
    }
}
