import TorcRequests

/// Connections that were read in one turn. They are served together, so that the keys of clients without pipelines can be prefetched too.
struct Arrivals {
    static let countMax = 32
    /// A connection that has sent more than this in one read prefetches by itself.
    static let pieceBytesMax = 512
    /// Nothing is fetched for longer keys.
    private static let keyBytesMax = 64

    private var connections: [ClientConnection] = []

    var isEmpty: Bool { connections.isEmpty }
    var count: Int { connections.count }

    mutating func add(_ connection: ClientConnection) { connections.append(connection) }

    /// Serves them in the order of arrival.
    mutating func serve(by clients: Clients) {
        guard !connections.isEmpty else { return }
        if connections.count > 1 { prefetch(by: clients) }
        for connection in connections { connection.serveArrival() }
        connections.removeAll(keepingCapacity: true)
    }

    private func prefetch(by clients: Clients) {
        withUnsafeTemporaryAllocation(byteCount: connections.count * Self.keyBytesMax, alignment: 1) { keys in
            withUnsafeTemporaryAllocation(of: RequestView.self, capacity: connections.count) { views in
                var count = 0
                for connection in connections {
                    connection.conversation.lookAhead { request in
                        guard request.key.count <= Self.keyBytesMax else { return }
                        // The key is valid only during this call.
                        let key = UnsafeMutableRawBufferPointer(
                            rebasing: keys[count * Self.keyBytesMax..<count * Self.keyBytesMax + request.key.count])
                        key.copyMemory(from: request.key)
                        views.initializeElement(
                            at: count,
                            to: RequestView(
                                .other(isWrite: request.isWrite), slot: request.slot, key: UnsafeRawBufferPointer(key),
                                consistency: request.consistency))
                        count += 1
                    }
                }
                clients.prefetch(UnsafeBufferPointer(rebasing: views[..<count]))
            }
        }
    }
}
