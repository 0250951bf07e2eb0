/// Where the connections of clients are: the index of a place is in the tokens of its requests (`ClientToken`).
package struct ClientPlaces {
    private struct Place {
        var connection: ClientConnection?
        /// Of the next connection's first request.
        var nextSequence: UInt64 = 0
        /// Requests over JSON are counted up to there.
        var countedSequence: UInt64 = 0
    }

    private var places: [Place] = []
    private var free: [Int] = []
    /// Of the connections.
    package private(set) var count = 0

    /// Behind the last place, empty or not.
    package var end: Int { places.count }

    /// The connections, in no order.
    package var connections: some Sequence<ClientConnection> { places.lazy.compactMap(\.connection) }

    package func connection(at place: Int) -> ClientConnection? { places[place].connection }

    /// Nil when it has closed; another one in its place does not know the sequence.
    package func connection(of token: ClientToken) -> ClientConnection? {
        places.indices.contains(token.place) ? places[token.place].connection : nil
    }

    /// - Returns: a place that is empty until `fill`, and the sequence of the first request there.
    package mutating func take() -> (place: Int, firstSequence: UInt64) {
        if let place = free.popLast() { return (place, places[place].nextSequence) }
        places.append(Place())
        return (places.count - 1, 0)
    }

    mutating func fill(_ place: Int, with connection: ClientConnection) {
        places[place].connection = connection
        places[place].countedSequence = places[place].nextSequence
        count += 1
    }

    package mutating func remove(_ place: Int) {
        guard let connection = places[place].connection else { return }
        places[place] = Place(connection: nil, nextSequence: connection.nextSequence)
        free.append(place)
        count -= 1
    }

    /// Requests over JSON since they were counted last. Each has a sequence all the same: that is looked at now and then, and no
    /// request has to be counted.
    mutating func countJSONRequests(at place: Int) -> UInt64 {
        guard let conversation = places[place].connection?.conversation, conversation.speaks == .json else { return 0 }
        let (before, now) = (places[place].countedSequence, conversation.nextSequence)
        places[place].countedSequence = now
        return now - before
    }
}
