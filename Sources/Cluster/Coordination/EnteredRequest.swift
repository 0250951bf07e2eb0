import TorcProtocol

/// A plain write of a client of this node, which leads the slot and has entered it in the log.
struct EnteredRequest {
    let token: UInt64
    let entry: LogEntry
    /// Of an addition: the entry has what it came to.
    let addition: Int64?
    let consistency: Consistency
    let slot: Slot
    let deadline: Instant

    init(_ request: RequestView, _ entry: LogEntry, token: UInt64, deadline: Instant) {
        self.token = token
        self.entry = entry
        slot = request.slot
        if case .add(let number) = request.kind { addition = number } else { addition = nil }
        consistency = request.consistency
        self.deadline = deadline
    }
}
