import TorcRedis

/// XINFO.
struct StreamInformation {
    private let stream: Stream
    private var c: Context { stream.context }

    static func run(_ c: Context) throws(RedisFault) {
        if c[1].means("help") { return c.reply.simples(Help.text(of: "XINFO")) }
        var unknownForm: RedisFault { .unknownForm(ArraySlice(c[1]), of: "XINFO") }
        guard c.count > 2 else { throw unknownForm }
        guard let stream = try Stream(2, in: c) else { throw .noSuchKey }
        let information = StreamInformation(stream: stream)
        if c[1].means("groups") { return try information.groups() }
        if c[1].means("consumers"), c.count == 4 {
            guard let group = try ConsumerGroup(c[3], of: stream) else { throw .noGroup(c[3], of: c[2]) }
            return try information.consumers(of: group)
        }
        guard c.count > 3 else { return try information.summary() }
        guard c[3].means("full"), c.count == 4 || c.count == 6 && c[4].means("count") else { throw unknownForm }
        let count = c.count == 6 ? try c.integer(5) : -1
        try information.everything(countMax: count < 0 ? 10 : count == 0 ? .max : count)
    }

    private func groups() throws(RedisFault) {
        try listGroups(fields: 6) { group throws(RedisFault) in
            say("consumers", try group.consumerRanks.count)
            say("pending", try group.pendingRanks.count)
            try sayProgress(of: group)
        }
    }

    private func consumers(of group: ConsumerGroup) throws(RedisFault) {
        c.reply.array(try group.consumerRanks.count)
        try group.forEachConsumer { name, consumer, owned in
            begin(name, fields: 4)
            say("pending", owned.count)
            say("idle", c.milliseconds(since: consumer.seen))
            say("inactive", consumer.active.map(c.milliseconds(since:)) ?? -1)
        }
    }

    private func summary() throws(RedisFault) {
        try beginStream(fields: 10)
        say("groups", try stream.names.ranks(of: 0).count)
        let ranks = try 0..<stream.count
        for (name, rank) in [("first-entry", ranks.first), ("last-entry", ranks.last)] {
            c.reply.bulk(name)
            if let rank { try stream.reply(message: stream.messages.item(at: rank)) } else { c.reply.null() }
        }
    }

    private func everything(countMax: Int) throws(RedisFault) {
        try beginStream(fields: 9)
        c.reply.bulk("entries")
        try stream.reply(messages: 0..<min(stream.count, countMax))
        c.reply.bulk("groups")
        try listGroups(fields: 7) { group throws(RedisFault) in
            try sayProgress(of: group)
            try sayPending(group.pendingRanks, of: group, isOfOne: false, countMax: countMax)
            c.reply.bulk("consumers")
            c.reply.array(try group.consumerRanks.count)
            try group.forEachConsumer { name, consumer, owned throws(RedisFault) in
                begin(name, fields: 5)
                say("seen-time", Int(clamping: consumer.seen))
                say("active-time", consumer.active.map { Int(clamping: $0) } ?? -1)
                try sayPending(owned, of: group, isOfOne: true, countMax: countMax)
            }
        }
    }

    // MARK: Parts

    private func beginStream(fields: Int) throws(RedisFault) {
        let count = try stream.count
        c.reply.map(fields)
        say("length", count)
        // There is no radix tree, but clients expect the fields: Redis has a key for 100 short messages.
        say("radix-tree-keys", (count + 99) / 100)
        say("radix-tree-nodes", (count + 99) / 100 + 1)
        say("last-generated-id", stream.lastID)
        say("max-deleted-entry-id", stream.highestDeletedID)
        say("entries-added", stream.added)
        say("recorded-first-entry-id", try stream.firstID)
    }

    private func listGroups(fields: Int, _ sayRest: (ConsumerGroup) throws(RedisFault) -> Void) throws(RedisFault) {
        let ranks = try stream.names.ranks(of: 0)
        c.reply.array(ranks.count)
        try stream.names.forEachItem(in: ranks) { item throws(RedisFault) in
            try c.spend(32)
            let group = ConsumerGroup(key: try stream.names.key(of: item), value: item.shortValue, of: stream)
            begin(group.name, fields: fields)
            try sayRest(group)
        }
    }

    private func sayProgress(of group: ConsumerGroup) throws(RedisFault) {
        say("last-delivered-id", group.lastID)
        say("entries-read", group.read)
        say("lag", try group.lag)
    }

    /// - Parameter isOfOne: the ranks are those of a consumer.
    private func sayPending(_ ranks: Range<Int>, of group: ConsumerGroup, isOfOne: Bool, countMax: Int) throws(RedisFault) {
        say("pel-count", ranks.count)
        c.reply.bulk("pending")
        c.reply.array(min(ranks.count, countMax))
        try (isOfOne ? stream.owned : stream.pending).forEachItem(in: ranks.prefix(countMax)) { item throws(RedisFault) in
            guard let delivery = try group.delivery(of: item.idBehindOwner) else { throw .damaged }
            c.reply.array(isOfOne ? 3 : 4)
            c.reply(id: item.idBehindOwner)
            if !isOfOne { c.reply.bulk(try group.name(ofConsumer: delivery.consumer)) }
            c.reply.integer(Int(clamping: delivery.time))
            c.reply.integer(delivery.count)
        }
    }

    private func begin(_ name: Bytes, fields: Int) {
        c.reply.map(fields)
        c.reply.bulk("name")
        c.reply.bulk(name)
    }

    private func say(_ field: String, _ number: Int?) {
        c.reply.bulk(field)
        if let number { c.reply.integer(number) } else { c.reply.null() }
    }

    private func say(_ field: String, _ id: StreamID) {
        c.reply.bulk(field)
        c.reply(id: id)
    }
}
