import Glibc
import TorcBase
import TorcRedis

/// The words and the reply of HSCAN, SSCAN and ZSCAN.
struct Scan {
    /// COUNT is a hint, and a step must not hold up the node.
    private static let countMax = 5_000

    private let context: Context
    private let start: UInt64
    private var count = 10
    private var pattern: [UInt8]?
    private var omitsValues: Bool = false
    private var found: [Bytes] = []
    /// Whether a name is left out of the reply.
    var skips: ((Bytes) throws(RedisFault) -> Bool)?

    init(_ context: Context) throws(RedisFault) {
        self.context = context
        var end: UnsafeMutablePointer<CChar>?
        let word = context.terminated(context[2])
        errno = 0
        start = strtoull(word, &end, 10)
        guard errno != ERANGE, end?.pointee == 0, isspace(Int32(word.pointee)) == 0 else {
            throw RedisFault("ERR invalid cursor")
        }
    }

    /// Redis reads them only where the key is there.
    mutating func readOptions() throws(RedisFault) {
        var index: Int = 3
        while index < context.count {
            if context[index].means("novalues") {
                guard context[0].means("hscan") else { throw RedisFault("ERR NOVALUES option can only be used in HSCAN") }
                (omitsValues, index) = (true, index + 1)
                continue
            }
            guard index + 1 < context.count else { throw .syntax }
            if context[index].means("count") {
                count = min(try context.integer(index + 1), Self.countMax)
                guard count > 0 else { throw .syntax }
            } else if context[index].means("match") {
                pattern = context[index + 1].means("*") ? nil : Array(context[index + 1])
            } else {
                throw .syntax
            }
            index += 2
        }
    }

    mutating func offer(_ name: Bytes, _ value: () throws(RedisFault) -> Bytes?) throws(RedisFault) {
        if let pattern {
            // Before the work: a long pattern on a long name could take minutes.
            let steps = name.count * pattern.drop { $0 != UInt8(ascii: "*") }.count / 32
            guard steps < 1 << 24 else { throw RedisFault(.procedureTooSlow) }
            try context.spend(1 + steps + pattern.count / 32)
            guard name.isEmpty ? pattern.isEmpty : Glob.matches(pattern, Array(name)) else { return }
        }
        if let skips, try skips(name) { return }
        found.append(name)
        if !omitsValues, let value = try value() { found.append(value) }
    }

    mutating func reply(from members: Members, value: (Item) throws(RedisFault) -> Bytes?) throws(RedisFault) {
        try readOptions()
        let next = try members.scan(from: start, count: count) { item throws(RedisFault) in
            try offer(members.name(of: item)) { () throws(RedisFault) in try value(item) }
        }
        reply(next: next)
    }

    func reply(next: UInt64 = 0) {
        context.reply.array(2)
        context.reply.bulk(context.decimal(Int(next)))
        context.reply.array(found.count)
        for word in found { context.reply.bulk(word) }
    }
}
