import TorcBase
import TorcHistory
import TorcModel
import TorcRequests

/// An operation on one key as a script, which reads and then writes: it is one step only where a procedure is.
struct ScriptedOperation {
    /// `~` stands for a missing key. No single flipped bit turns a digit into it, so a rotten counter is not mistaken for one.
    private static let text = """
        local kind, old = ARGV[1], redis.call('get', KEYS[1])
        local new, reply = ARGV[3], 'ok'
        if kind == 'get' or kind == 'swap' and (old or '~') ~= ARGV[4] then return ARGV[2] .. '=' .. (old or '~') end
        if kind == 'add' then new = (old or 0) + new; reply = new end
        if kind == 'append' then new = (old or '') .. new; reply = #new end
        if kind == 'swap' then redis.call('set', KEYS[1], new) else redis.call('set', KEYS[1], new, 'keepttl') end
        if kind == 'fail' then redis.call('get', string.rep('k', \(Limits.keyBytesMax + 1))) end
        return ARGV[2] .. reply
        """
    private static let script = Script(
        sha: Array(repeating: 0x61, count: Script.shaBytes), text: Array(text.utf8), isReadOnly: false)
    private static let nothing = Array("~".utf8)

    private let call: KeyCall
    /// What its reply begins with: its own, and often too long to be remembered with a request id.
    private let head: [UInt8]
    private(set) var procedure: Procedure

    /// Nil: there is no script for it.
    init?(_ operation: Operation, of name: [UInt8], token: UInt64) {
        let (kind, words): (String, [[UInt8]])
        switch (operation, operation.call) {
        case (.get, _): (kind, words) = ("get", [])
        case (.write, .add(let number)): (kind, words) = ("add", [Array("\(number)".utf8)])
        case (.write, .append(let piece)): (kind, words) = ("append", [piece])
        case (.write, .compareAndSet(let expected, let value)): (kind, words) = ("swap", [value, expected ?? Self.nothing])
        default: return nil
        }
        let database = Database(ofSimulated: name)
        let head = Array(String(repeating: "\(token),", count: token % 3 == 0 ? Limits.rememberedReplyBytesMax / 2 : 1).utf8)
        func command(_ kind: String, _ words: [[UInt8]]) -> RESPCommand {
            let verb = operation.isWrite ? "evalsha" : "evalsha_ro"
            return RESPCommand(
                [Array(verb.utf8), Self.script.sha, [0x31], database.key(of: name), Array(kind.utf8), head] + words)
        }
        let commands = (token % 11 == 0 ? [command("fail", [Array("999999".utf8)])] : []) + [command(kind, words)]
        procedure = Procedure(commands, in: database, .two, isWrite: operation.isWrite)
        procedure.scripts = commands.map { _ in Self.script }
        procedure.lossesMax = token % 7 < 4 ? 1 : 2
        self.head = head
        call = operation.call
    }

    /// Nil: that is no reply to it.
    func result(of bytes: [UInt8]) -> KeyResult? {
        var reply = ProcedureReply(bytes)
        guard let bulk = procedure.commands.compactMap({ _ in reply.next { _ in } }).last,
            case let whole = bulk.drop(while: { $0 != 0x0A }).dropFirst().dropLast(2), whole.starts(with: head)
        else { return nil }
        let text = String(decoding: whole.dropFirst(head.count), as: UTF8.self)
        let found = text == "=~" ? nil : Array(whole.dropFirst(head.count + 1))
        switch call {
        case .add: return Int64(text).map { .number($0) }
        case .append: return Int(text).map { .length($0) }
        case .compareAndSet: return text == "ok" ? .done : .conflict(found)
        default: return .value(found)
        }
    }
}

extension Database {
    /// Simulated clients know their keys by their names. A name does not say which database of one slot it belongs to, so the keys do.
    var simulatedPrefix: [UInt8] { name(of: self == .zeroInOneSlot ? Array("0:".utf8) : []) }

    init(ofSimulated name: [UInt8]) {
        self = [.zeroInOneSlot, Database(number: 1)].first { name.starts(with: $0.simulatedPrefix) } ?? .zero
    }
}

extension Slot {
    init(ofSimulated name: [UInt8]) { self = Database(ofSimulated: name).slot(of: name) }
}
