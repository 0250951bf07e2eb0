import TorcBase
import TorcRedis
import TorcRequests

/// XREAD and XREADGROUP. Streams are checked and served in one pass: a fault at a later one takes back what the earlier ones gave.
struct StreamRead {
    private let c: Context
    private var reader: (group: Bytes, consumer: Bytes)?
    private var countMax = 0
    private var waitMilliseconds: UInt64?
    private var needsAcknowledging = true
    /// Among the words; their ids follow them.
    private var keys = 0..<0

    init(_ c: Context, isOfGroup: Bool) throws(RedisFault) {
        self.c = c
        var index = 1
        while keys.isEmpty {
            guard index < c.count else { throw .syntax }
            index += try takeOption(at: index, isOfGroup: isOfGroup)
        }
        guard !isOfGroup || reader != nil else { throw RedisFault("ERR Missing GROUP option for XREADGROUP") }
        if countMax <= 0 { countMax = .max }
        if c.attempt == .only { waitMilliseconds = nil }
    }

    /// - Returns: how many words it has.
    private mutating func takeOption(at index: Int, isOfGroup: Bool) throws(RedisFault) -> Int {
        func misplaced(_ option: String) -> RedisFault {
            RedisFault("ERR The \(option) option is only supported by XREADGROUP. You called XREAD instead.")
        }
        let (word, left) = (c[index], c.count - index - 1)
        if word.means("count"), left > 0 {
            countMax = try c.integer(index + 1)
            return 2
        } else if word.means("block"), left > 0 {
            let time = try c.integer(index + 1, atLeast: .min, or: "ERR timeout is not an integer or out of range")
            try RedisFault.check(timeoutMilliseconds: Int64(time))
            waitMilliseconds = time / 1_000 > Limits.ttlSecondsMax ? 0 : UInt64(time)
            return 2
        } else if word.means("group"), left > 1 {
            guard isOfGroup else { throw misplaced("GROUP") }
            reader = (c[index + 1], c[index + 2])
            return 3
        } else if word.means("noack") {
            guard isOfGroup else { throw misplaced("NOACK") }
            needsAcknowledging = false
            return 1
        }
        guard word.means("streams"), left > 0 else { throw .syntax }
        guard left % 2 == 0 else {
            let (name, symbol): (String, String) = isOfGroup ? ("xreadgroup", ">") : ("xread", "$")
            throw RedisFault(
                "ERR Unbalanced '\(name)' list of streams: for each stream key an ID or '\(symbol)' must be specified.")
        }
        keys = index + 1..<index + 1 + left / 2
        return 1 + left
    }

    private var stepsPerKey: Int { 8 + (reader.map { $0.group.count + $0.consumer.count } ?? 0) / 100 }

    func run() throws(RedisFault) {
        let start = c.reply.output.bytes.count
        let served = try c.replyCounted(asMap: c.reply.version == .three) { () throws(RedisFault) in
            var served = 0
            for key in keys where c.sees(c[key]) {
                try c.spend(stepsPerKey)
                let isServed =
                    if let reader { try serve(key, to: reader.consumer, of: group(reader.group, at: key)) } else {
                        try serve(key)
                    }
                if isServed { served += 1 }
            }
            return served
        }
        guard served == 0 else { return }
        c.reply.output.bytes.removeSubrange(start...)
        if let waitMilliseconds { try wait(waitMilliseconds) } else { c.reply.nullArray() }
    }

    private func stream(_ key: Int) throws(RedisFault) -> Stream? {
        let entry = try c.key(key)
        return c.attempt == .again && entry.head?.kind != .stream ? nil : try Stream(at: entry, in: c)
    }

    private func beginReply(_ key: Int) {
        if c.reply.version == .two { c.reply.array(2) }
        c.reply.bulk(c[key])
    }

    // MARK: Alone

    private func lastSeen(_ key: Int, of stream: Stream?) throws(RedisFault) -> StreamID {
        let index = key + keys.count
        guard !c[index].is(">") else {
            throw RedisFault(
                "ERR The > ID can be specified only when calling XREADGROUP using the GROUP <group> <consumer> option.")
        }
        if c[index].is("+") { return try idBeforeLastMessage(of: stream) }
        return c[index].is("$") ? stream?.lastID ?? .zero : try c.streamID(index)
    }

    private func idBeforeLastMessage(of stream: Stream?) throws(RedisFault) -> StreamID {
        guard let stream, try stream.count > 0 else { return .zero }
        return try stream.id(at: stream.count - 1).previous ?? .zero
    }

    private func serve(_ key: Int) throws(RedisFault) -> Bool {
        let stream = try stream(key)
        let id = try lastSeen(key, of: stream)
        guard let stream, case let ranks = try stream.ranks(after: id).prefix(countMax), !ranks.isEmpty else { return false }
        beginReply(key)
        if keys.count == 1, waitMilliseconds == nil {
            try stream.replyInPieces(messages: ranks)
        } else {
            try stream.reply(messages: ranks)
        }
        return true
    }

    // MARK: In a group

    private func group(_ name: Bytes, at key: Int) throws(RedisFault) -> ConsumerGroup {
        if let group = try ConsumerGroup(name, of: Stream(key, in: c)) { return group }
        throw .noKey(c[key], orGroup: name, " in XREADGROUP with GROUP option")
    }

    private func serve(_ key: Int, to name: Bytes, of group: ConsumerGroup) throws(RedisFault) -> Bool {
        let (index, stream) = (key + keys.count, group.stream)
        guard !c[index].is("$"), !c[index].is("+") else {
            let id: String = c[index].is("$") ? "The $ ID" : "The + ID"
            throw RedisFault(
                "ERR \(id) is meaningless in the context of XREADGROUP: you want to read the history of this consumer by "
                    + "specifying a proper ID, or use the > ID to get new messages. \(id) would just return an empty result set."
            )
        }
        if !c[index].is(">"), let first = try c.streamID(index).next {
            beginReply(key)
            try deliverAgain(from: first, to: group.see(name), of: group)
            return true
        }
        let news = try stream.ranks(after: group.lastID)
        let mayQueue = waitMilliseconds != nil && c.waiters != nil
        let free = news.count - (mayQueue ? c.waitersAhead(at: stream.head.entry, purpose: Self.purpose(ofGroup: group.name)) : 0)
        guard free > 0 else {
            if c.attempt != .again { try group.seeIdle(name) }
            return false
        }
        beginReply(key)
        try deliver(news.prefix(min(countMax, free)), to: group.see(name, isActive: needsAcknowledging), of: group)
        return true
    }

    private func deliver(_ ranks: Range<Int>, to consumer: UInt64, of group: ConsumerGroup) throws(RedisFault) {
        var group = group
        c.reply.array(ranks.count)
        for rank in ranks {
            let message = try group.stream.messages.item(at: rank)
            let id = StreamID(key: message.keyStart)
            try group.stream.reply(message: message)
            try group.advance(to: id)
            if needsAcknowledging { try group.set(Delivery(consumer: consumer, time: c.now.milliseconds), of: id) }
        }
        try group.save()
    }

    private func deliverAgain(from first: StreamID, to consumer: UInt64, of group: ConsumerGroup) throws(RedisFault) {
        let stream = group.stream
        let ranks = try stream.owned.ranks(of: consumer, from: first).prefix(countMax)
        c.reply.array(ranks.count)
        for rank in ranks {
            let id = try stream.owned.item(at: rank).idBehindOwner
            guard let last = try group.delivery(of: id) else { throw .damaged }
            if let message = try stream.message(id) {
                try stream.reply(message: message)
                try group.set(Delivery(consumer: consumer, time: c.now.milliseconds, count: last.count &+ 1), of: id)
            } else {
                c.reply.array(2)
                c.reply(id: id)
                c.reply.nullArray()
            }
        }
    }

    // MARK: Waiting

    private static func purpose(ofGroup name: Bytes) -> [UInt8] { Array("g:".utf8) + name }

    /// `$` and `+` become the ids that they mean now, so that nothing is missed until the next try, at whichever primary.
    private func wait(_ milliseconds: UInt64) throws(RedisFault) {
        // Each line bears the name of the group.
        guard keys.count * (reader?.group.count ?? 0) <= Limits.formerValueBytesMax else { throw RedisFault(.procedureTooLarge) }
        var (words, lines, known) = (Array(c.words), [Wait.Line](), Set<Wait.Line>())
        let ofGroup = reader.map { Self.purpose(ofGroup: $0.group) }
        for key in keys {
            try c.spend(stepsPerKey)
            if reader == nil {
                let id = try lastSeen(key, of: stream(key))
                words[key + keys.count] = Array("\(id.milliseconds)-\(id.sequence)".utf8).withUnsafeBytes { c.joined($0) }
            }
            let line = Wait.Line(name: Array(try c.key(key).name), purpose: ofGroup ?? Array(words[key + keys.count]))
            if keys.count == 1 || known.insert(line).inserted { lines.append(line) }
        }
        c.wait = Wait(in: lines, milliseconds: milliseconds, toTry: RESPCommand(count: words.count) { words[$0] })
    }
}
