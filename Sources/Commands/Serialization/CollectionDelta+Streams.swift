import TorcRedis

extension CollectionDelta {
    private struct PendingID: Hashable {
        let group: UInt64
        let id: StreamID
    }

    /// A group without its pending entries.
    private struct Group {
        let name: [UInt8]
        /// The arguments of XGROUP SETID.
        let position: [[UInt8]]
        /// Their names by number.
        var consumers: [UInt64: [UInt8]] = [:]
    }

    /// Messages are added first and removed last, since XCLAIM makes only an existing message pending.
    func commands(_ streams: (old: Stream, new: Stream)) throws(RedisFault) -> [Request] {
        let (old, new): (Stream, Stream) = streams
        let (removed, added): ([StreamID], [(name: StreamID, value: [UInt8])]) = try compare(old.messages, new.messages) {
            item, isNew throws(RedisFault) in
            (StreamID(key: item.keyStart), Array(try (isNew ? new : old).messages.value(of: item)))
        }
        guard added.first.map({ $0.name > old.lastID }) ?? true, new.highestDeletedID >= old.highestDeletedID else {
            throw .noDelta
        }
        var requests: [Request] = []
        for (id, body) in added {
            var add: Request = request("XADD", text(id))
            try MessageBody.forEachWord(of: body.withUnsafeBytes { new.context.joined($0) }) { add.append(Array($0)) }
            requests.append(add)
        }
        let setID: Request =
            request("XSETID", text(new.lastID))
            + (hasStreamCounters
                ? [word("ENTRIESADDED"), word(new.added), word("MAXDELETEDID"), text(new.highestDeletedID)] : [])
        let (groups, positions): ([Request], [Request]) = try groupCommands(old, new, removed: Set(removed))
        let first: StreamID? = try new.count == 0 ? nil : new.firstID
        requests += groups
        if removed.contains(where: { $0 < first ?? .max }) {
            requests.append(first.map { request("XTRIM", word("MINID"), text($0)) } ?? request("XTRIM", word("MAXLEN"), word(0)))
        }
        return requests + removed.filter { $0 > first ?? .max }.map { request("XDEL", text($0)) } + [setID] + positions
    }

    private func text(_ id: StreamID) -> [UInt8] { word("\(id.milliseconds)-\(id.sequence)") }

    /// - Returns: also the groups' positions, which a server may check against the stream's counters.
    private func groupCommands(_ old: Stream, _ new: Stream, removed: Set<StreamID>) throws(RedisFault) -> ([Request], [Request])
    {
        let (before, after): ([UInt64: Group], [UInt64: Group]) = try (groups(of: old), groups(of: new))
        var requests: [Request] = before.filter { after[$0.key] == nil }.map { request("XGROUP DESTROY", $0.value.name) }
        var positions: [Request] = []
        for (number, group) in after {
            let earlier: Group? = before[number]
            if earlier == nil { requests.append(request("XGROUP CREATE", group.name, word(0))) }
            if earlier?.position != group.position { positions.append(request("XGROUP SETID", group.name) + group.position) }
            for (consumer, name) in earlier?.consumers ?? [:] where group.consumers[consumer] == nil {
                requests.append(request("XGROUP DELCONSUMER", group.name, name))
            }
            for (consumer, name) in group.consumers where earlier?.consumers[consumer] == nil {
                requests.append(request("XGROUP CREATECONSUMER", group.name, name))
            }
        }
        let (acknowledged, delivered): ([PendingID], [(name: PendingID, value: Delivery)]) = try compare(old.pending, new.pending)
        {
            item, _ throws(RedisFault) in (PendingID(group: item.keyStart[number: 0], id: item.idBehindOwner), Delivery(item))
        }
        for entry in acknowledged {
            if let group = after[entry.group] { requests.append(request("XACK", group.name, text(entry.id))) }
        }
        for (entry, delivery) in delivered {
            guard let group = after[entry.group], let consumer = group.consumers[delivery.consumer] else { throw .noDelta }
            if !removed.contains(entry.id), try new.message(entry.id) == nil { throw .noDelta }
            requests.append(
                request("XCLAIM", group.name, consumer, word(0), text(entry.id), word("TIME"), word(delivery.time))
                    + [word("RETRYCOUNT"), word(delivery.count), word("FORCE"), word("JUSTID")])
        }
        return (requests, positions)
    }

    private func groups(of stream: Stream) throws(RedisFault) -> [UInt64: Group] {
        var groups: [UInt64: Group] = [:]
        try stream.names.forEachItem(in: stream.names.ranks(of: 0)) { item throws(RedisFault) in
            let stored: ConsumerGroup = ConsumerGroup(key: try stream.names.key(of: item), value: item.shortValue, of: stream)
            let counter: [[UInt8]] = hasStreamCounters ? [word("ENTRIESREAD"), word(stored.read ?? -1)] : []
            var group: Group = Group(name: Array(stored.name), position: [text(stored.lastID)] + counter)
            try stored.forEachConsumer { name, consumer, _ in group.consumers[consumer.number] = Array(name) }
            groups[stored.number] = group
        }
        return groups
    }
}
