import TorcRedis
import TorcSnapshot

/// A command from an AOF, in the form that Torc's handlers take.
struct LoggedCommand {
    /// In lower case.
    let name: String
    private(set) var arguments: [[UInt8]]
    /// Redis also logs an idempotent XADD that added nothing. Only such a one still has `*` for its id.
    private(set) var isDuplicate: Bool = false

    /// - Parameter arguments: not empty.
    init(_ arguments: [[UInt8]]) {
        (name, self.arguments) = (String(word: arguments[0]).lowercased(), arguments)
        if name == "xadd" || name == "xtrim" { dropStreamOptions() }
    }

    /// True for streams, which record times, and for a relative expiry, which Redis counts from the moment of loading.
    var needsClock: Bool {
        func isRelative(_ options: ArraySlice<[UInt8]>) -> Bool {
            options.contains { $0[...].means("ex") || $0[...].means("px") }
        }
        switch name {
        case "expire", "pexpire", "setex", "psetex", "hexpire", "hpexpire": return true
        case "restore", "restore-asking": return index(of: "absttl", from: 4) == nil
        case "set": return isRelative(arguments.dropFirst(3).dropLast())
        case "getex", "increx", "hsetex", "hgetex": return isRelative(arguments.dropFirst(2).prefix { !$0[...].means("fields") })
        case "msetex":
            let pairs: Int = Int(UInt32(clamping: arguments.dropFirst().first?[...].integer ?? 0))
            return isRelative(arguments.dropFirst(2 + 2 * pairs))
        default: return name.hasPrefix("x")
        }
    }

    func index(of option: StaticString, from start: Int) -> Int? {
        arguments.dropFirst(start).lastIndex { $0[...].means(option) }
    }

    /// The source may have more databases than Torc.
    func database(at index: Int) throws(RedisFault) -> Int {
        guard index < arguments.count, let number = arguments[index][...].integer, number >= 0 else { throw .notAnInteger }
        return Int(number)
    }

    /// Redis logs an approximate trim as an exact one, with a LIMIT that it ignores when it loads. KEEPREF is the default, and
    /// Torc keeps no records of idempotent producers.
    private mutating func dropStreamOptions() {
        var (index, isIdempotent): (Int, Bool) = (2, false)
        func drop(_ count: Int) { arguments.removeSubrange(index..<min(index + count, arguments.count)) }
        while index < arguments.count {
            let option: String = String(word: arguments[index]).lowercased()
            if option.hasPrefix("idmp") { isIdempotent = true }
            switch option {
            case "keepref": drop(1)
            case "limit", "idmpauto": drop(2)
            case "idmp": drop(3)
            case "nomkstream": index += 1
            case "maxlen", "minid": index += [word("="), word("~")].contains(arguments.dropFirst(index + 1).first ?? []) ? 3 : 2
            default: return isDuplicate = isIdempotent && option == "*"
            }
        }
    }
}
