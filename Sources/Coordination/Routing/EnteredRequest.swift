import TorcBase
import TorcModel
import TorcRequests

/// A bare SET of a client of this node, which leads the slot and has entered it in the log.
struct EnteredRequest {
    let token: UInt64
    let entry: LogEntry
    let consistency: Consistency
    let slot: Slot
    let deadline: Instant

    init(_ request: RequestView, _ entry: LogEntry, token: UInt64, deadline: Instant) {
        self.token = token
        self.entry = entry
        slot = request.slot
        consistency = request.consistency
        self.deadline = deadline
    }
}
