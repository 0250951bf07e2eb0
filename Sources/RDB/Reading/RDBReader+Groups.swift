import TorcBase

/// A consumer group lists all its pending entries first. Each consumer then lists the ids of those that it owns.
extension RDBReader {
    private static var noConsumer: Int { -1 }
    /// About what a group or a consumer takes, with the allocation of its name.
    private static var recordBytes: Int { 128 }

    mutating func group(_ type: RDBType, of stream: RDBStream) throws(RDBError) -> RDBStream.Group {
        try charge(Self.recordBytes)
        let (name, lastID): ([UInt8], RDBStream.ID) = (try copyOfString(), try streamID())
        // Redis writes -1 for an unknown count.
        let entriesRead: Int? = type.isAtLeast(.stream2) ? Int(exactly: try number()) : stream.estimateEntries(through: lastID)
        var group: RDBStream.Group = RDBStream.Group(name: name, lastID: lastID, entriesRead: entriesRead)
        for _ in 0..<(try count()) { try appendPending(to: &group) }
        for index in 0..<(try count()) {
            group.consumers.append(try consumer(type))
            try assignPending(of: &group, to: index)
        }
        if type.isAtLeast(.stream5) { try assignReleased(of: &group) }
        guard group.pending.allSatisfy({ $0.consumer != Self.noConsumer }) else {
            throw .damaged("a pending entry has no consumer")
        }
        return group
    }

    private mutating func appendPending(to group: inout RDBStream.Group) throws(RDBError) {
        let id: RDBStream.ID = try input.rawStreamID()
        if let last = group.pending.last, last.id >= id { throw .damaged("pending entries are out of order") }
        try charge(MemoryLayout<RDBStream.Pending>.stride)
        let (time, count): (UInt64?, UInt64) = (try time(), try number())
        group.pending.append(RDBStream.Pending(id: id, consumer: Self.noConsumer, deliveryTime: time ?? 0, deliveryCount: count))
    }

    private mutating func consumer(_ type: RDBType) throws(RDBError) -> RDBStream.Consumer {
        try charge(Self.recordBytes)
        let (name, seen): ([UInt8], UInt64) = (try copyOfString(), try time() ?? 0)
        return RDBStream.Consumer(name: name, seenTime: seen, activeTime: type.isAtLeast(.stream3) ? try time() : seen)
    }

    /// A negative time means never.
    private mutating func time() throws(RDBError) -> UInt64? { UInt64(exactly: try input.littleEndian(Int64.self)) }

    /// - Returns: how many entries the consumer got.
    @discardableResult
    private mutating func assignPending(of group: inout RDBStream.Group, to consumer: Int) throws(RDBError) -> Int {
        let count: Int = try count()
        for _ in 0..<count {
            guard let index = group.indexOfPending(try input.rawStreamID()), group.pending[index].consumer == Self.noConsumer
            else {
                throw .damaged("a consumer owns an entry that is not pending for it")
            }
            group.pending[index].consumer = consumer
        }
        return count
    }

    /// Entries that XNACK has released have no owner. They go to the consumer with the empty name, as Redis's XPENDING shows them.
    private mutating func assignReleased(of group: inout RDBStream.Group) throws(RDBError) {
        let index: Int = group.consumers.firstIndex { $0.name.isEmpty } ?? group.consumers.count
        guard try assignPending(of: &group, to: index) > 0, index == group.consumers.count else { return }
        group.consumers.append(RDBStream.Consumer(name: [], seenTime: 0, activeTime: nil))
    }
}

extension RDBStream {
    /// The first version has no counters. Redis derives one only for a group at either end of the stream, and so does this.
    fileprivate func estimateEntries(through id: ID) -> Int? {
        guard let first = entries.first?.id, id >= first else { return 0 }
        return id == lastID ? entries.count : id == first ? 1 : nil
    }
}

extension RDBStream.Group {
    fileprivate func indexOfPending(_ id: RDBStream.ID) -> Int? {
        let index: Int = pending.indices.partition { pending[$0].id < id }
        return index < pending.count && pending[index].id == id ? index : nil
    }
}
