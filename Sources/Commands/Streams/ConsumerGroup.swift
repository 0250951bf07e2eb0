import TorcRedis

/// How far a group has read, as a copy until `save`, and what is pending for it.
struct ConsumerGroup {
    let stream: Stream
    /// In `Stream.names`.
    let key: Bytes
    let number: UInt64
    var lastID = StreamID.zero
    /// Of all messages that were ever added; nil: not known.
    var read: Int?

    init?(_ name: Bytes, of stream: Stream?) throws(RedisFault) {
        guard let stream, case let key = stream.names.key(0, name), let value = try stream.names.value(for: key) else {
            return nil
        }
        self.init(key: key, value: value, of: stream)
    }

    /// Of a command that begins with its key and name.
    init(namedIn c: Context) throws(RedisFault) {
        guard let group = try ConsumerGroup(c[2], of: Stream(1, in: c)) else { throw .noKey(c[1], orGroup: c[2]) }
        self = group
    }

    init(new name: Bytes, of stream: Stream) {
        (self.stream, key, number) = (stream, stream.names.key(0, name), stream.drawNumber())
    }

    init(key: Bytes, value: Bytes, of stream: Stream) {
        (self.stream, self.key, number) = (stream, key, value[number: 0])
        (lastID, read) = (StreamID(key: value.behind(8)), Int(exactly: value[number: 3]))
    }

    func save() throws(RedisFault) {
        try stream.names.set(
            key, stream.context.packed([number, lastID.milliseconds, lastID.sequence, UInt64(truncatingIfNeeded: read ?? -1)]))
    }

    var name: Bytes { key.behind(8) }

    /// Messages that were added and not read; nil: not known.
    var lag: Int? {
        get throws(RedisFault) {
            if try stream.count == 0 { return 0 }
            if try max(lastID, stream.highestDeletedID) < stream.firstID { return try stream.count }
            if let read, try !stream.mayHaveHoles(from: lastID) { return stream.added &- read }
            return try stream.added(through: lastID).map { stream.added &- $0 }
        }
    }

    /// - Parameter id: of the next message.
    mutating func advance(to id: StreamID) throws(RedisFault) {
        if let before = read, try lastID >= stream.firstID, try !stream.mayHaveHoles(from: lastID) {
            read = before &+ 1
        } else {
            read = try stream.added(through: id)
        }
        lastID = id
    }

    // MARK: What is pending

    var pendingRanks: Range<Int> { get throws(RedisFault) { try stream.pending.ranks(of: number) } }

    func delivery(of id: StreamID) throws(RedisFault) -> Delivery? {
        try stream.context.spend(8)
        let place = try stream.pending.find(stream.pending.key(number, id))
        return place.isFound ? Delivery(try place.item) : nil
    }

    /// Takes it from who had it.
    func set(_ delivery: Delivery, of id: StreamID) throws(RedisFault) {
        let (pending, owned) = (stream.pending, stream.owned)
        let (key, value) = (pending.key(number, id), delivery.packed(in: stream.context))
        let place = try pending.find(key)
        if place.isFound {
            let former = Delivery(try place.item).consumer
            try pending.replaceValue(at: place, with: value)
            guard former != delivery.consumer else { return }
            try owned.remove(key: owned.key(former, id))
        } else {
            try pending.insert(key, value, at: place)
        }
        try owned.set(owned.key(delivery.consumer, id), .empty)
    }

    /// - Returns: whether it was pending.
    @discardableResult
    func acknowledge(_ id: StreamID) throws(RedisFault) -> Bool {
        try stream.context.spend(8)
        let place = try stream.pending.find(stream.pending.key(number, id))
        guard place.isFound else { return false }
        let consumer = Delivery(try place.item).consumer
        try stream.pending.remove(at: place)
        try stream.owned.remove(key: stream.owned.key(consumer, id))
        return true
    }
}
