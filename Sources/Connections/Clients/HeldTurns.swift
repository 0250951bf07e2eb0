import TorcStore

/// Turns that have ended and whose answers wait until what they show is durable, in their order.
struct HeldTurns {
    typealias Turn = (ticket: Ticket, connections: [ClientConnection])

    private var turns: [Turn] = []

    var isEmpty: Bool { turns.isEmpty }

    /// What the last of them waits for.
    var latest: Ticket? { turns.last?.ticket }

    /// Whether one waits for this, or less.
    func isAny(through ticket: Ticket) -> Bool { turns.first.map { $0.ticket <= ticket } ?? false }

    mutating func add(_ connections: [ClientConnection], behind ticket: Ticket) { turns.append((ticket, connections)) }

    /// Takes out those that waited for this, or less.
    mutating func take(through durable: Ticket) -> ArraySlice<Turn> {
        let count = turns.prefix { $0.ticket <= durable }.count
        defer { turns.removeFirst(count) }
        return turns.prefix(count)
    }
}
