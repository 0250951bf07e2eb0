import TorcRDB
import TorcRedis

/// Converts between a stored stream and an `RDBStream`.
extension Stream {
    func load() throws(RedisFault) -> RDBStream {
        var copy: RDBStream = RDBStream()
        try messages.forEachItem(in: 0..<count) { item throws(RedisFault) in
            let start: Int = copy.strings.count
            try MessageBody.forEachWord(of: messages.value(of: item)) { copy.strings.append($0) }
            copy.entries.append(RDBStream.Entry(id: StreamID(key: item.keyStart).rdb, strings: start..<copy.strings.count))
        }
        (copy.lastID, copy.maxDeletedID) = (lastID.rdb, highestDeletedID.rdb)
        copy.entriesAdded = UInt64(truncatingIfNeeded: added)
        try names.forEachItem(in: names.ranks(of: 0)) { item throws(RedisFault) in
            try context.spend(32)
            copy.groups.append(try ConsumerGroup(key: names.key(of: item), value: item.shortValue, of: self).load())
        }
        return copy
    }

    /// - Precondition: the stream is new.
    func fill(from source: RDBStream) throws(RedisFault) {
        try source.strings.withView { strings throws(RedisFault) in
            for entry in source.entries {
                try context.spend(4 + entry.strings.count)
                try messages.append(context.key(of: StreamID(entry.id)), MessageBody.packed(strings[entry.strings], in: context))
            }
        }
        lastID = StreamID(source.lastID)
        highestDeletedID = StreamID(source.maxDeletedID)
        added = Int(truncatingIfNeeded: source.entriesAdded)
        for group in source.groups { try add(group) }
    }

    private func add(_ source: RDBStream.Group) throws(RedisFault) {
        try context.spend(32)
        let name: Bytes = source.name.withUnsafeBytes { context.joined($0) }
        guard try ConsumerGroup(name, of: self) == nil else { throw .duplicate("consumer group") }
        var group: ConsumerGroup = ConsumerGroup(new: name, of: self)
        (group.lastID, group.read) = (StreamID(source.lastID), source.entriesRead)
        try group.save()
        try group.fill(from: source)
    }
}

extension ConsumerGroup {
    fileprivate func load() throws(RedisFault) -> RDBStream.Group {
        var copy: RDBStream.Group = RDBStream.Group(name: Array(name), lastID: lastID.rdb, entriesRead: read)
        var indices: [UInt64: Int] = [:]
        try forEachConsumer { name, consumer, _ in
            indices[consumer.number] = copy.consumers.count
            copy.consumers.append(RDBStream.Consumer(name: Array(name), seenTime: consumer.seen, activeTime: consumer.active))
        }
        try stream.pending.forEachItem(in: pendingRanks) { item throws(RedisFault) in
            let delivery: Delivery = Delivery(item)
            guard let index = indices[delivery.consumer] else { throw .damaged }
            copy.pending.append(
                RDBStream.Pending(
                    id: item.idBehindOwner.rdb, consumer: index, deliveryTime: delivery.time,
                    deliveryCount: UInt64(truncatingIfNeeded: delivery.count)))
        }
        return copy
    }

    fileprivate func fill(from source: RDBStream.Group) throws(RedisFault) {
        let numbers: [UInt64] = try source.consumers.map(add)
        for pending in source.pending {
            try stream.context.spend(16)
            let delivery: Delivery = Delivery(
                consumer: numbers[pending.consumer], time: pending.deliveryTime, count: Int(clamping: pending.deliveryCount))
            try set(delivery, of: StreamID(pending.id))
        }
    }

    /// Unlike `see`, it keeps the consumer's time and publishes no event.
    /// - Returns: the consumer's number.
    private func add(_ source: RDBStream.Consumer) throws(RedisFault) -> UInt64 {
        let (context, names): (Context, Tree) = (stream.context, stream.names)
        try context.spend(16)
        let name: Bytes = source.name.withUnsafeBytes { context.joined($0) }
        let consumer: UInt64 = stream.drawNumber()
        try names.set(names.key(consumer), name)
        let value: Bytes = Consumer.packed(consumer, seen: source.seenTime, active: source.activeTime, in: context)
        guard try names.set(names.key(number, name), value) else { throw .duplicate("consumer") }
        return consumer
    }
}

extension StreamID {
    fileprivate init(_ id: RDBStream.ID) { self.init(id.milliseconds, id.sequence) }

    fileprivate var rdb: RDBStream.ID { RDBStream.ID(milliseconds, sequence) }
}
