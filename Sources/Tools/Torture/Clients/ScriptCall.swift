import TorcHistory

/// An operation as a script. Those that compute do so in Lua, between a GET and a SET: they are right only if a script is one step.
///
/// Every reply is one string: a sign, what the operation came to, and the `seal` that was sent with it. So a reply that is cut, or
/// is that of another request, shows.
struct ScriptCall {
    let key: String
    let call: KeyCall
    let seal: [UInt8]

    var text: String {
        let body =
            switch call {
            case .get: "said = met"
            case .set: "redis.call('SET', key, ARGV[2])"
            case .delete: "redis.call('DEL', key)"
            case .add: "local sum = (old or 0) + ARGV[2]; redis.call('SET', key, sum); said = '#' .. sum"
            case .append: "local new = (old or '') .. ARGV[2]; redis.call('SET', key, new); said = '#' .. #new"
            case .compareAndSet: "if old == (ARGV[3] or false) then redis.call('SET', key, ARGV[2]) else said = met end"
            }
        return """
            local key, said = KEYS[1], '!'
            local old = redis.call('GET', key)
            local met = old and '=' .. old or '-'
            \(body)
            return said .. ARGV[1]
            """
    }

    /// What stands behind the script or its SHA-1.
    var words: [[UInt8]] {
        let arguments: [[UInt8]] =
            switch call {
            case .get, .delete: []
            case .set(let value, _), .append(let value): [value]
            case .add(let number): [Array("\(number)".utf8)]
            case .compareAndSet(let expected, let value): [value, expected].compactMap { $0 }
            }
        return [Array("1".utf8), Array(key.utf8), seal] + arguments
    }

    /// Nil: this script does not say such a thing.
    func result(of reply: [UInt8]) -> KeyResult? {
        guard reply.count > seal.count, reply.suffix(seal.count).elementsEqual(seal) else { return nil }
        let said = Array(reply.dropFirst().dropLast(seal.count))
        switch (call, Unicode.Scalar(reply[0])) {
        case (.set, "!"), (.delete, "!"), (.compareAndSet, "!"): return .done
        case (.get, "="): return .value(said)
        case (.get, "-"): return .value(nil)
        case (.compareAndSet, "="): return .conflict(said)
        case (.compareAndSet, "-"): return .conflict(nil)
        case (.add, "#"): return Int64(String(decoding: said, as: UTF8.self)).map { .number($0) }
        case (.append, "#"): return Int(String(decoding: said, as: UTF8.self)).map { .length($0) }
        default: return nil
        }
    }
}
