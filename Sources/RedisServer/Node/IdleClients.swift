import TorcAdmin
import TorcConnections
import TorcUV

/// The settings `timeout` and `tcp-keepalive`, which end Redis connections that are no longer used. A timer checks all connections
/// while there is a timeout, so a request pays nothing for it.
final class IdleClients {
    private static let intervalMilliseconds: UInt64 = 500

    /// 0 turns each of them off.
    private var timeoutSeconds: Int = 0
    private var keepAliveSeconds: Int = TorcUV.Stream.keepAliveSeconds
    private var timer: Timer?

    func onParameters(_ parameters: Parameters, for clients: Clients) {
        let (timeout, keepAlive): (Int, Int) = (Int(parameters.value(of: .idleTimeout)), Int(parameters.value(of: .keepAlive)))
        if timeout != timeoutSeconds { setTimeout(seconds: timeout, for: clients) }
        if keepAlive != keepAliveSeconds { setKeepAlive(seconds: keepAlive, for: clients) }
    }

    private func setTimeout(seconds: Int, for clients: Clients) {
        timeoutSeconds = seconds
        close()
        guard seconds > 0 else { return }
        timer = Timer(clients.loop) { [unowned self, unowned clients] in closeIdleConnections(of: clients) }
        timer?.start(after: .milliseconds(Self.intervalMilliseconds), every: .milliseconds(Self.intervalMilliseconds))
    }

    private func setKeepAlive(seconds: Int, for clients: Clients) {
        keepAliveSeconds = seconds
        for connection in clients.connections where connection.conversation.speaks == .resp {
            connection.setKeepAlive(seconds: seconds)
        }
    }

    func onAdmitted(_ connection: ClientConnection) {
        if keepAliveSeconds != TorcUV.Stream.keepAliveSeconds { connection.setKeepAlive(seconds: keepAliveSeconds) }
    }

    deinit { close() }

    func close() { timer.take()?.close() }

    private func closeIdleConnections(of clients: Clients) {
        let now: UInt64 = clients.loop.turnTime
        for connection in Array(clients.connections) {
            guard let conversation = connection.conversation as? RedisConversation else { continue }
            // A new timeout cannot know when a blocked client was answered, so the first check counts as activity.
            if conversation.busyUntil == 0 || conversation.isBusy || connection.waitingBytes > 0 {
                conversation.busyUntil = now + Self.intervalMilliseconds
            } else if now > max(connection.lastRead, conversation.busyUntil) + UInt64(timeoutSeconds) * 1_000 {
                connection.close()
            }
        }
    }
}

extension RedisConversation {
    /// True while the client waits for a reply or for messages.
    fileprivate var isBusy: Bool { openRequests > 0 || isBlocked || !session.listening.isEmpty }
}
