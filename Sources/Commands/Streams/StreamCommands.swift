import TorcModel
import TorcRedis

enum StreamCommands {
    static let table: [String: Handler] = [
        "xadd": add, "xdel": delete, "xtrim": trim, "xsetid": quiet(setID), "xgroup": quiet(GroupCommand.run),
        "xinfo": StreamInformation.run,
        "xack": quiet(PendingCommands.acknowledge), "xpending": PendingCommands.list, "xclaim": quiet(Claim.named),
        "xautoclaim": quiet(Claim.found),
        "xdelex": MessageRemoval.delete, "xackdel": MessageRemoval.acknowledgeAndDelete,
        "xlen": { c throws(RedisFault) in c.reply.integer(try Stream(1, in: c)?.count ?? 0) },
        "xrange": { c throws(RedisFault) in try range(c, reversed: false) },
        "xrevrange": { c throws(RedisFault) in try range(c, reversed: true) },
        "xread": { c throws(RedisFault) in try StreamRead(c, isOfGroup: false).run() },
        "xreadgroup": quiet { c throws(RedisFault) in try StreamRead(c, isOfGroup: true).run() },
    ]

    /// For commands that leave the messages alone. In Redis they neither abort a WATCH nor invalidate a client's cache.
    private static func quiet(_ handler: @escaping Handler) -> Handler {
        { c throws(RedisFault) in try c.quietly { () throws(RedisFault) in try handler(c) } }
    }

    /// What XADD is told of the id.
    private enum Wish: Equatable {
        case any
        case within(milliseconds: UInt64)
        case exactly(StreamID)

        init(_ word: Bytes) throws(RedisFault) {
            if word.is("*") {
                self = .any
            } else if let id = StreamID(text: word) {
                self = .exactly(id)
            } else if let dash = word.firstIndex(of: UInt8(ascii: "-")), word.behind(dash + 1).is("*"),
                let id = StreamID(text: word.cut(to: dash))
            {
                self = .within(milliseconds: id.milliseconds)
            } else {
                throw .invalidStreamID
            }
        }

        func id(after last: StreamID, at now: Timestamp) throws(RedisFault) -> StreamID {
            guard let next = last.next else {
                throw RedisFault("ERR The stream has exhausted the last possible ID, unable to add more items")
            }
            switch self {
            case .any: return max(next, StreamID(now.milliseconds, 0))
            case .within(let milliseconds) where milliseconds >= next.milliseconds: return max(next, StreamID(milliseconds, 0))
            case .exactly(let id) where id >= next: return id
            case .within, .exactly:
                throw RedisFault("ERR The ID specified in XADD is equal or smaller than the target stream top item")
            }
        }
    }

    private static func add(_ c: Context) throws(RedisFault) {
        var (trimming, makesStream, index) = (Trimming(), true, 2)
        while index < c.count {
            if c[index].means("nomkstream") {
                (makesStream, index) = (false, index + 1)
            } else if try !trimming.take(at: &index, c) {
                break
            }
        }
        let wish = index < c.count ? try Wish(c[index]) : .any
        try trimming.check(needsBound: false)
        guard c.count - index >= 3, (c.count - index) % 2 == 1 else { throw .arity("xadd") }
        guard wish != .exactly(.zero) else { throw RedisFault("ERR The ID specified in XADD must be greater than 0-0") }
        let key = try c.key(1)
        guard key.isThere || makesStream else { return c.reply.null() }
        let stream = try Stream(at: key, in: c) ?? Stream(newAt: key, in: c)
        let id = try wish.id(after: stream.lastID, at: c.now)
        try stream.messages.append(c.key(of: id), MessageBody.packed(from: index + 1, in: c))
        stream.lastID = id
        stream.added &+= 1
        stream.head.note(.xadd)
        try trimming.apply(to: stream)
        c.reply(id: id)
    }

    private static func trim(_ c: Context) throws(RedisFault) {
        var (trimming, index) = (Trimming(), 2)
        while index < c.count {
            guard try trimming.take(at: &index, c) else { throw .syntax }
        }
        try trimming.check(needsBound: true)
        guard let stream = try Stream(1, in: c) else { return c.reply.integer(0) }
        c.reply.integer(try trimming.apply(to: stream))
    }

    private static func range(_ c: Context, reversed: Bool) throws(RedisFault) {
        let first = try c.streamBound(reversed ? 3 : 2, at: .front)
        let last = try c.streamBound(reversed ? 2 : 3, at: .back)
        var countMax = Int.max
        for index in stride(from: 4, to: c.count, by: 2) {
            guard c[index].means("count"), index + 1 < c.count else { throw .syntax }
            countMax = try c.integer(index + 1)
        }
        guard let stream = try Stream(1, in: c) else { return c.reply.array(0) }
        guard countMax > 0 else { return c.reply.nullArray() }
        let ranks = try stream.ranks(from: first, through: last)
        try stream.replyInPieces(messages: reversed ? ranks.suffix(countMax) : ranks.prefix(countMax), reversed: reversed)
    }

    private static func delete(_ c: Context) throws(RedisFault) {
        guard let stream = try Stream(1, in: c) else { return c.reply.integer(0) }
        var count = 0
        for index in 2..<c.count {
            try c.spend(8)
            let id = try c.streamID(index)
            if try stream.delete(id) { count += 1 }
        }
        if count > 0 { stream.head.note(.xdel) }
        c.reply.integer(count)
    }

    private static func setID(_ c: Context) throws(RedisFault) {
        let id = try c.streamID(2)
        var (added, deleted) = (Int?.none, StreamID.zero)
        for index in stride(from: 3, to: c.count, by: 2) {
            guard index + 1 < c.count else { throw .syntax }
            if c[index].means("entriesadded") {
                added = try c.integer(index + 1)
                if let added, added < 0 { throw RedisFault("ERR entries_added must be positive") }
            } else if c[index].means("maxdeletedid") {
                deleted = try c.streamID(index + 1)
                if id < deleted {
                    throw RedisFault("ERR The ID specified in XSETID is smaller than the provided max_deleted_entry_id")
                }
            } else {
                throw .syntax
            }
        }
        guard let stream = try Stream(1, in: c) else { throw .noSuchKey }
        guard id >= stream.highestDeletedID else {
            throw RedisFault("ERR The ID specified in XSETID is smaller than current max_deleted_entry_id")
        }
        guard try stream.ranks(after: id).isEmpty else {
            throw RedisFault("ERR The ID specified in XSETID is smaller than the target stream top item")
        }
        if let added {
            guard try added >= stream.count else {
                throw RedisFault("ERR The entries_added specified in XSETID is smaller than the target stream length")
            }
            stream.added = added
        }
        stream.lastID = id
        if deleted != .zero { stream.highestDeletedID = deleted }
        stream.head.note(.xsetid)
        c.reply.ok()
    }
}
