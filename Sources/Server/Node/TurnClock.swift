import TorcBase
import TorcUV

/// The time of a turn: it is read once, when it is first asked for.
struct TurnClock {
    private(set) var time = Instant.zero
    private var isRead = false

    /// - Returns: whether the turn has no time yet: now it has, and the node is to hear of it.
    mutating func begin(_ loop: Loop) -> Bool {
        guard !isRead else { return false }
        isRead = true
        time = Self.read(loop)
        return true
    }

    mutating func end() { isRead = false }

    /// It also counts while the machine sleeps: a node on one that slept was paused.
    static func read(_ loop: Loop) -> Instant { Instant(microseconds: loop.nowWithSleep / 1_000) }
}
