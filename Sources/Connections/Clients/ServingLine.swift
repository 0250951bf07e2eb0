import TorcUV

/// Shares a part of each turn among the connections that send in bulk, so that they do not delay the others.
struct ServingLine {
    private let loop: Loop
    /// Their share of a turn, in nanoseconds.
    private let timeMax: UInt64
    /// The waiting connections, in order.
    private var connections: [ClientConnection] = []
    /// Whether one was served in this turn, and when their time began to count (0 if it has not).
    private var hasServed = false
    private var servingSince: UInt64 = 0

    init(_ loop: Loop, timeMax: UInt64) {
        self.loop = loop
        self.timeMax = timeMax
    }

    var isEmpty: Bool { connections.isEmpty }

    /// A connection is queued at most once.
    mutating func add(_ connection: ClientConnection) {
        guard !connection.hasPlaceInLine else { return }
        connection.hasPlaceInLine = true
        connections.append(connection)
    }

    /// True if this turn's budget is used up.
    var isTurnFull: Bool {
        mutating get {
            let now = loop.now
            if servingSince == 0 { servingSince = now }
            return now - servingSince >= timeMax
        }
    }

    /// True if none is waiting and time is left. The first one of a turn is served without reading the clock.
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

    /// Returns unserved connections to the front.
    mutating func putBack(_ first: ArraySlice<ClientConnection>) { connections.insert(contentsOf: first, at: 0) }
}
