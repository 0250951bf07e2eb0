/// The table of client connections. A connection's index is part of its requests' tokens (`ClientToken`).
///
/// A leader treats requests with the same index as one pipeline (`Lane`). So if a connection closes with open requests, its index is not reused
/// until `abandonedMax` such indices have piled up. Otherwise a client that reconnects after a timeout would wait behind its abandoned script.
package struct ClientPlaces {
    private struct Place {
        var connection: ClientConnection?
        /// The first sequence of the next connection at this index.
        var nextSequence: UInt64 = 0
        /// The sequence up to which JSON requests have been counted.
        var countedSequence: UInt64 = 0
    }

    private static let abandonedMax: Int = 1_024

    private var places: [Place] = []
    private var free: [Int] = []
    /// The empty places whose last connection left open requests, oldest first.
    private var abandoned: ArraySlice<Int> = []
    package private(set) var count = 0

    /// The size of the table, including empty places.
    package var end: Int { places.count }

    /// The connections, in no order.
    package var connections: some Sequence<ClientConnection> { places.lazy.compactMap(\.connection) }

    package func connection(at place: Int) -> ClientConnection? { places[place].connection }

    /// Nil if it has closed. A successor at the same index ignores the sequence.
    package func connection(of token: ClientToken) -> ClientConnection? {
        places.indices.contains(token.place) ? places[token.place].connection : nil
    }

    /// - Returns: a place that is empty until `fill`, and the sequence of the first request there.
    package mutating func take() -> (place: Int, firstSequence: UInt64) {
        // The highest index would be the lane of the node's own requests.
        let mayGrow: Bool = abandoned.count < Self.abandonedMax && places.count < ClientToken.placesMax - 1
        if let place = free.popLast() ?? (mayGrow ? nil : abandoned.popFirst()) { return (place, places[place].nextSequence) }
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
        if connection.conversation.openRequests > 0 { abandoned.append(place) } else { free.append(place) }
        count -= 1
    }

    /// JSON requests since the last call. They are counted by their sequences, which costs nothing per request.
    mutating func countJSONRequests(at place: Int) -> UInt64 {
        guard let conversation = places[place].connection?.conversation, conversation.speaks == .json else { return 0 }
        let (before, now) = (places[place].countedSequence, conversation.nextSequence)
        places[place].countedSequence = now
        return now - before
    }
}
