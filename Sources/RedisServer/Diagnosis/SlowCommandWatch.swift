import TorcModel
import TorcRequests

/// Times commands that are answered while they are handed over.
///
/// Commands that share a draft are answered together, with one version, and only the last of them can have taken long. So the time of
/// each such group is charged to its last command.
struct SlowCommandWatch {
    /// In nanoseconds: when the latest group was answered, and how long it took.
    private var time: UInt64
    private var duration: UInt64 = 0
    private var latest: (command: CommandView, slot: Slot, version: Version)?

    init(since: UInt64) { time = since }

    mutating func note(_ command: CommandView, of slot: Slot, at version: Version, by conversation: RedisConversation) {
        let now: UInt64 = conversation.clients.loop.now
        let elapsed: UInt64 = now - exchange(&time, with: now)
        // Reads leave the version as it is, but a group is answered much faster than another one is run.
        if latest?.slot != slot || latest?.version != version || elapsed > duration {
            end(by: conversation)
            duration = elapsed
        }
        latest = (command, slot, version)
    }

    func end(by conversation: RedisConversation) {
        if let latest { conversation.timer.note(commands: latest.command.resp, nanoseconds: duration) }
    }
}
