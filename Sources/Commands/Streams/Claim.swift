import TorcRedis

/// XCLAIM and XAUTOCLAIM: pending messages go to another consumer. Those that the stream has no more stop being pending.
struct Claim {
    /// XAUTOCLAIM looks at so many for each that it is asked for.
    private static var looksPerMessage: Int { 10 }

    private let c: Context
    private let idleMin: Int
    private var time: UInt64
    private var deliveries = -1
    private var isForced = false
    private var wantsOnlyIDs = false
    /// Set once the consumer gets a message.
    private var consumer: UInt64?
    private var claimed: [StreamID] = []
    private var gone: [StreamID] = []

    private init(_ c: Context, by command: StaticString) throws(RedisFault) {
        (self.c, time) = (c, c.now.milliseconds)
        idleMin = try c.integer(4, atLeast: .min, or: "ERR Invalid min-idle-time argument for \(command)")
    }

    static func named(_ c: Context) throws(RedisFault) {
        var group = try ConsumerGroup(namedIn: c)
        var claim = try Claim(c, by: "XCLAIM")
        let end = c.words[5...].firstIndex { StreamID(text: $0) == nil } ?? c.count
        if case let last = try claim.takeOptions(from: end), last > group.lastID {
            group.lastID = last
            try group.save()
        }
        for index in 5..<end { try claim.consider(c.streamID(index), in: group) }
        if claim.consumer == nil { try group.seeIdle(c[3]) }
        try claim.reply(from: group.stream)
    }

    /// - Returns: that of LASTID.
    private mutating func takeOptions(from start: Int) throws(RedisFault) -> StreamID {
        let c = c
        var (index, last) = (start, StreamID.zero)
        func number(_ option: StaticString) throws(RedisFault) -> Int {
            index += 1
            return try c.integer(index, atLeast: .min, or: "ERR Invalid \(option) option argument for XCLAIM")
        }
        func past(_ time: Int) -> UInt64 { min(UInt64(exactly: time) ?? .max, c.now.milliseconds) }
        while index < c.count {
            let (word, hasMore) = (c[index], index + 1 < c.count)
            if word.means("force") {
                isForced = true
            } else if word.means("justid") {
                wantsOnlyIDs = true
            } else if word.means("idle"), hasMore {
                time = past(try Int(clamping: c.now.milliseconds) &- number("IDLE"))
            } else if word.means("time"), hasMore {
                time = past(try number("TIME"))
            } else if word.means("retrycount"), hasMore {
                deliveries = try number("RETRYCOUNT")
            } else if word.means("lastid"), hasMore {
                (last, index) = (try c.streamID(index + 1), index + 1)
            } else {
                throw .quoting("ERR Unrecognized XCLAIM option", word)
            }
            index += 1
        }
        return last
    }

    static func found(_ c: Context) throws(RedisFault) {
        var claim = try Claim(c, by: "XAUTOCLAIM")
        let first = try c.streamBound(5, at: .front)
        var (countMax, index) = (100, 6)
        while index < c.count {
            if c[index].means("count"), index + 1 < c.count {
                guard let count = c[index + 1].integer, count > 0, count <= Int.max / 16 else {
                    throw RedisFault("ERR COUNT must be > 0")
                }
                (countMax, index) = (Int(count), index + 2)
            } else if c[index].means("justid") {
                (claim.wantsOnlyIDs, index) = (true, index + 1)
            } else {
                throw .syntax
            }
        }
        let group = try ConsumerGroup(namedIn: c)
        let pending = group.stream.pending
        let ranks = try pending.ranks(of: group.number, from: first)
        var next = StreamID.zero
        for (looks, rank) in ranks.enumerated() {
            let id = try pending.item(at: rank - claim.gone.count).idBehindOwner
            guard looks < countMax * looksPerMessage, claim.claimed.count + claim.gone.count < countMax else {
                next = id
                break
            }
            try claim.consider(id, in: group)
        }
        if claim.consumer == nil { try group.seeIdle(c[3]) }
        c.reply.array(3)
        c.reply(id: next)
        try claim.reply(from: group.stream)
        c.reply.array(claim.gone.count)
        for id in claim.gone { c.reply(id: id) }
    }

    private mutating func consider(_ id: StreamID, in group: ConsumerGroup) throws(RedisFault) {
        guard try group.stream.message(id) != nil else {
            if try group.acknowledge(id) { gone.append(id) }
            return
        }
        let last = try group.delivery(of: id)
        guard last.map({ c.milliseconds(since: $0.time) >= idleMin }) ?? isForced else { return }
        let taker = if let consumer { consumer } else { try group.see(c[3], isActive: true) }
        let count = deliveries >= 0 ? deliveries : (last?.count ?? 1) &+ (wantsOnlyIDs ? 0 : 1)
        try group.set(Delivery(consumer: taker, time: time, count: count), of: id)
        consumer = taker
        claimed.append(id)
    }

    private func reply(from stream: Stream) throws(RedisFault) {
        c.reply.array(claimed.count)
        for id in claimed {
            if !wantsOnlyIDs, let message = try stream.message(id) { try stream.reply(message: message) } else { c.reply(id: id) }
        }
    }
}
