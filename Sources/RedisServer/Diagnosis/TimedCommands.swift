import TorcBase
import TorcModel

/// The commands of one connection whose replies are not made yet, the oldest first: no more than it may have open.
final class TimedCommands {
    enum Subject {
        /// With its index in `CommandTable.pages`.
        case command(RESPCommand, index: Int)
        /// Commands that were handed over together, in RESP.
        case commands([UInt8])
    }

    struct Item {
        let subject: Subject
        /// In nanoseconds.
        let since: UInt64
        /// The sequence behind its last request.
        var end: UInt64
        /// It is not over before the job is, and what that goes on with.
        var hasJob: Bool
    }

    var items = Deque<Item>()
    /// Whether `Diagnosis.timed` has the conversation.
    var isListed = false
}
