import TorcRedis
import TorcUV

/// CLIENT PAUSE and UNPAUSE: the Redis clients of this node wait; those of other protocols do not.
extension RedisNode {
    /// If a pause is already in effect, the stricter mode and the later end apply.
    func begin(_ pause: Pause) {
        let now = ContinuousClock.now
        let end = now + pause.length
        pauseEnd = self.pause == nil ? end : max(pauseEnd, end)
        self.pause = self.pause == .all ? .all : pause.scope
        let timer = pauseTimer ?? Timer(clients.loop) { [unowned self] in endPause() }
        pauseTimer = timer
        // A timer counts from the last whole millisecond, so it may fire up to one too early.
        timer.start(after: pauseEnd - now + .milliseconds(1))
    }

    func endPause() {
        guard pause != nil else { return }
        pause = nil
        pauseTimer?.stop()
        for conversation in conversations { conversation.goOnAfterPause() }
    }
}
