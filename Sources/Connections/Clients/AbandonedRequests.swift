import TorcBase
import TorcUV

/// Notices clients that have given up on their requests (docs/design/requests.md#abandoned-requests).
///
/// Invariant: once a client has waited in vain and closed its connection, no further request of it is taken up, sent or tried again. It may
/// have written a newer value elsewhere. A client that closes right after sending has not waited, and its requests run.
package final class AbandonedRequests {
    /// A shorter wait could be a delayed acknowledgement.
    package static let waitMin: Duration = .milliseconds(80)
    /// Also the time in which the connections that arrived during a gap are accepted and read.
    private static let checkInterval: Duration = .milliseconds(25)

    /// How many connections have been dropped with open requests.
    package private(set) var count: Int = 0
    /// True while input may be old, so that `dropIfAbandoned` comes before it is taken up.
    private(set) var isInputSuspect: Bool = false
    private var suspectUntil: UInt64 = 0
    private unowned let clients: Clients
    /// The connections that are not read, whose end the loop therefore does not notice.
    private var unread: [Int: ClientConnection] = [:]
    private var timer: Timer?

    init(_ clients: Clients) {
        self.clients = clients
        timer = Timer(clients.loop) { [unowned self] in checkUnread() }
    }

    func close() {
        timer.take()?.close()
        unread = [:]
    }

    /// No input has been read for `waitMin`, because the node stood still or was idle.
    package func onGap() { (isInputSuspect, suspectUntil) = (true, clients.loop.turnTime + Self.checkInterval.wholeMilliseconds) }

    func dropsSuspectInput(of connection: ClientConnection) -> Bool {
        isInputSuspect = clients.loop.turnTime <= suspectUntil
        return dropIfAbandoned(connection)
    }

    func onStoppedReading(_ connection: ClientConnection) {
        if unread.isEmpty { timer?.start(after: Self.checkInterval, every: Self.checkInterval) }
        unread[connection.place] = connection
    }

    package func checkUnread() {
        unread = unread.filter { $1.isUnreadWithRequests }
        for connection in Array(unread.values) { dropIfAbandoned(connection) }
        if unread.isEmpty { timer?.stop() }
    }

    /// A blocked client's wait ends by itself, and what it has popped is given back. A client that reads no replies waits for none.
    @discardableResult
    func dropIfAbandoned(_ connection: ClientConnection) -> Bool {
        guard let close = connection.takePeerClose(), hasWaited(before: close), !connection.conversation.isWaiting,
            !connection.conversation.isMuted, connection.unreadBytes == 0
        else { return false }
        drop([connection])
        return true
    }

    /// The time of a reset is known only if the node has been looking, and then only to within a turn and a check.
    private func hasWaited(before close: TorcUV.Stream.PeerClose) -> Bool {
        switch close {
        case .orderly(let silence): return silence >= Self.waitMin
        case .reset(let silence):
            clients.willHandOver()
            let turnAge: Duration = .milliseconds((clients.loop.now / 1_000_000).less(clients.loop.turnTime))
            return clients.loop.turnTime > suspectUntil && silence - turnAge >= Self.waitMin * 2
        }
    }

    func drop(_ connections: [ClientConnection]) {
        let ends: [UInt64] = connections.filter { $0.conversation.openRequests > 0 }
            .map { ClientToken(place: $0.place, sequence: $0.nextSequence).rawValue }
        for connection in connections { connection.drop() }
        count += ends.count
        clients.willHandOver()
        clients.requests?.abandonRequests(before: ends)
    }
}
