import TorcUV

/// Connections that bring much, each served in its turn: who brings little, and who waits for an answer, is not to wait for more
/// of them.
struct ServingLine {
    private let loop: Loop
    /// For them all in one turn, in nanoseconds.
    private let timeMax: UInt64
    /// Those that are served in the next turns, each behind those before it.
    private var connections: [ClientConnection] = []
    /// Whether one was served in this turn; and since when the time for them counts, 0: it does not yet.
    private var hasServed = false
    private var servingSince: UInt64 = 0

    init(_ loop: Loop, timeMax: UInt64) {
        self.loop = loop
        self.timeMax = timeMax
    }

    var isEmpty: Bool { connections.isEmpty }

    /// Each has one place: none is to be served twice for every time that the others are.
    mutating func add(_ connection: ClientConnection) {
        guard !connection.hasPlaceInLine else { return }
        connection.hasPlaceInLine = true
        connections.append(connection)
    }

    /// Whether they have had their part of this turn.
    var isTurnFull: Bool {
        mutating get {
            let now = loop.now
            if servingSince == 0 { servingSince = now }
            return now - servingSince >= timeMax
        }
    }

    /// Whether another one can be served in this turn: nobody has come before it, and there is time. For the first of a turn
    /// there is, without a look at the clock.
    var hasTime: Bool {
        mutating get {
            guard connections.isEmpty else { return false }
            guard hasServed else {
                hasServed = true
                return true
            }
            return !isTurnFull
        }
    }

    mutating func endTurn() {
        hasServed = false
        servingSince = 0
    }

    /// Empties it.
    mutating func take() -> [ClientConnection] {
        defer { connections = [] }
        return connections
    }

    /// Those whose time has not come go before all who came meanwhile.
    mutating func putBack(_ first: ArraySlice<ClientConnection>) { connections.insert(contentsOf: first, at: 0) }
}
