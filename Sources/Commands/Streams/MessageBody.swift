import TorcRedis

/// The fields and values of a message: how many words, then each behind its length. Numbers have seven bits a byte, the lowest first, and
/// the eighth set where more follow. It is on disk: do not change it.
enum MessageBody {
    private static var numberBytesMax: Int { 5 }

    /// Of the words of the command from that one on.
    static func packed(from first: Int, in context: Context) -> Bytes { packed(context.words[first...], in: context) }

    @inline(__always)
    static func packed(_ words: some Collection<Bytes>, in context: Context) -> Bytes {
        let start = context.room(words.reduce(numberBytesMax) { $0 + numberBytesMax + $1.count })
        var end = start
        write(words.count, to: &end)
        for word in words {
            write(word.count, to: &end)
            end.setBytes(word)
            end += word.count
        }
        return Bytes(start: start, count: end - start)
    }

    static func reply(_ body: Bytes, in context: Context) throws(RedisFault) {
        var rest = body
        let count = try length(&rest)
        try context.spend(count + body.count / 100)
        context.reply.array(count)
        for _ in 0..<count {
            let length = try length(&rest)
            context.reply.bulk(rest.cut(to: length))
            rest = rest.behind(length)
        }
    }

    static func forEachWord(of body: Bytes, _ visit: (Bytes) -> Void) throws(RedisFault) {
        var rest: Bytes = body
        let count: Int = try length(&rest)
        guard count.isMultiple(of: 2) else { throw .damaged }
        for _ in 0..<count {
            let length: Int = try length(&rest)
            visit(rest.cut(to: length))
            rest = rest.behind(length)
        }
    }

    private static func write(_ number: Int, to end: inout UnsafeMutableRawPointer) {
        var rest = number
        repeat {
            end.setNumber(rest > 0x7F ? rest | 0x80 : rest, UInt8.self)
            end += 1
            rest >>= 7
        } while rest > 0
    }

    /// No more than there are bytes behind it.
    private static func length(_ rest: inout Bytes) throws(RedisFault) -> Int {
        var number = 0
        for index in 0..<min(rest.count, numberBytesMax) {
            number |= Int(rest[index] & 0x7F) << (7 * index)
            guard rest[index] < 0x80 else { continue }
            rest = rest.behind(index + 1)
            guard number <= rest.count else { break }
            return number
        }
        throw .damaged
    }
}
