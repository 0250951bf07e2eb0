import TorcUV

/// Deadlines and silence, looked at a few times a second while requests are under way.
extension Session {
    func startTicking() {
        guard let ticker, !ticker.isStarted else { return }
        let interval = min(max(options.timeout / 20, .milliseconds(5)), .milliseconds(100))
        ticker.start(after: interval, every: interval)
    }

    func onTick() {
        let time = now
        for connection in connections { look(at: connection, time) }
        giveUpWaiting(at: time)
        renewMap()
        if isIdle { ticker?.stop() }
    }

    private func look(at connection: Connection, _ time: UInt64) {
        connection.noteUploads(at: time)
        // The answer to the first one would be the next; what came later on this connection waits behind it.
        let clock: UInt64 = time - min(connection.sizeAllowance(at: time), time)
        let isLate = connection.sent.first.map { $0.deadline <= clock } ?? false
        for exchange in connection.abandon(where: { $0.mayRepeat && $0.deadline <= clock }) {
            exchange.giveUp(.unavailable, timedOut("no answer"))
        }
        let expired = connection.removeWaiting { $0.deadline <= clock }
        let released = release(expired)
        for exchange in expired { exchange.giveUp(.unavailable, timedOut("no server could be asked")) }
        if isLate {
            onBroken(connection, "no answer within \(options.timeout.words)")
        } else if isStalled(connection, clock) {
            onBroken(connection, "no word for \(silenceMax(at: time).words)")
        } else if isSilent(connection, time) {
            doubt(connection, time)
        }
        for exchange in released { dispatch(exchange) }
    }

    /// What may be sent again goes on with another server before its time is over.
    private func isStalled(_ connection: Connection, _ time: UInt64) -> Bool {
        guard !connection.sent.isEmpty, hasOther(than: connection) else { return false }
        return connection.heardAt + silenceMax(at: time).milliseconds <= time && connection.sent.all.allSatisfy(\.mayRepeat)
    }

    /// Shorter while a cut-off server is the last resort, so that there is time to return to it.
    private func silenceMax(at time: UInt64) -> Duration { options.timeout / (servers.hasFallback(at: time) ? 3 : 2) }

    private func hasOther(than connection: Connection) -> Bool {
        connections.contains { $0 !== connection && $0.isProven } || servers.hasOther(than: connection.server)
    }

    func timedOut(_ what: String) -> String {
        "unavailable: \(what) within \(options.timeout.words)"
    }
}
