import TorcBase
import TorcModel
import TorcRequests

/// Clients of one database with a script that runs in slices and whose effects are staged.
///
/// The script raises a number that stands in several keys and in all fields of a hash, which it changes in place or builds anew and
/// renames, at times after a flush. It also adds to a sum that other clients increment. So whoever looks finds one number, no two scripts
/// answer with the same, and in the end the sum has every increment.
final class LongWorkload: SideWorkload {
    static let database: Database = Database(number: 21)
    private static let keys: [String] = (1...6).map { "k\($0)" }
    private static let fields: Int = 24
    private static let text: String = """
        local sum, number = redis.call('get', 'sum') or 0, (redis.call('get', 'k1') or 0) + 1
        if number % 3 == 0 then redis.call('flushdb') end
        for i = 1, 6 do redis.call('set', 'k' .. i, number) end
        local name = number % 2 == 0 and 'hash' or 'next'
        for i = 1, \(fields) do redis.call('hset', name, string.rep('f', 80) .. i, number) end
        if name == 'next' then redis.call('rename', 'next', 'hash') end
        redis.call('set', 'sum', sum + 1)
        return ARGV[1] .. number
        """
    private static let script: Script = Script(
        sha: Array(repeating: 0x62, count: Script.shaBytes), text: Array(text.utf8), isReadOnly: false)

    private struct Count {
        var acknowledged: Int = 0
        /// Those with an unknown outcome too.
        var sent: Int = 0

        mutating func note(_ outcome: Outcome?) {
            if case .written = outcome { acknowledged += 1 }
            if outcome?.mayHaveWritten != false { sent += 1 }
        }
    }

    private var slot: Slot { Self.database.slot(of: []) }
    private var numbers: Set<Int> = []
    private var scripts: Count = Count()
    private var increments: Count = Count()

    init(_ world: World) { super.init(world, number: 32) }

    func start() {
        for _ in 0..<2 { runScript() }
        increment()
        look()
        killScripts()
    }

    private func runScript() {
        // Some replies are too long to be remembered with a request id.
        let padding: String = String(repeating: ",", count: clients.token % 3 == 0 ? 300 : 1)
        let command: RESPCommand = RESPCommand([Array("evalsha".utf8), Self.script.sha, [0x30], Array(padding.utf8)])
        var procedure: Procedure = Procedure([command], in: Self.database, .two, isWrite: true)
        (procedure.manner, procedure.scripts, procedure.lossesMax) = (.alone, [Self.script], clients.token % 2 == 0 ? 1 : 2)
        clients.send(pause: .seconds(2)) { [unowned self] node, token in
            world.note("\(node) is asked the long script (\(token))", node: node.number)
            node.process?.coordinator.submit(.procedure(procedure), key: [], slot: slot, consistency: .quorum, token: token)
        } hear: { [unowned self] outcome in
            // A script that fails for lack of room has done nothing, and must not count.
            if outcome?.lacksRoom != true {
                scripts.note(outcome)
                if case .written(_, _, .reply(let reply)) = outcome { check(reply) }
            }
            runScript()
        }
    }

    private func check(_ bytes: [UInt8]?) {
        var reply: ProcedureReply = ProcedureReply(bytes ?? [])
        let digits: ArraySlice<UInt8>? = reply.next { _ in }?.split(separator: UInt8(ascii: ",")).last?.dropLast(2)
        guard let number = digits.flatMap({ Int(String(decoding: $0, as: UTF8.self)) }) else {
            return fail("the long script has lost its reply")
        }
        if !numbers.insert(number).inserted { fail("two scripts answered \(number)") }
    }

    private func increment() {
        clients.send(pause: .milliseconds(200)) { [slot] node, token in
            _ = node.take(.add(1), Self.database.name(of: Array("sum".utf8)), in: slot, .quorum, token: token)
        } hear: { [unowned self] outcome in
            increments.note(outcome)
            increment()
        }
    }

    private func look() {
        let (begin, level): (Instant, Consistency) = (world.now, clients.token % 3 == 0 ? .quorum : .one)
        // A copy that was just made may be ahead of its log in some keys, so at `one` only a collection shows one moment.
        let commands: [[String]] = [["hvals", "hash"]] + (level == .quorum ? [["mget"] + Self.keys] : [])
        clients.ask(commands, in: Self.database, slot, isWrite: false, at: level, pause: .milliseconds(60)) { [unowned self] in
            if let values = $0?.filter({ $0.first != "*" && $0.first != "$" }), !values.isEmpty,
                values.count != Self.fields + (level == .quorum ? Self.keys.count : 0) || Set(values).count != 1,
                !clients.rotExcuses($0 ?? [], to: Self.keys + ["hash"], of: Self.database, slot, since: begin)
            {
                fail("a reader saw \(values.count) values: \(Set(values).sorted())")
            }
            look()
        }
    }

    private func killScripts() {
        world.schedule(after: clients.random.duration(in: .zero ... .seconds(10))) { [unowned self] in
            guard !clients.isStopped else { return }
            for node in world.servingNodes { node.receive { _ = $0.service.longCommands.killScripts() } }
            killScripts()
        }
    }

    private func fail(_ text: String) { if world.checks.judge(of: slot) != nil { world.fail(.longCommand, text) } }

    // MARK: At rest

    /// What is not yet as it should be; nil: all is.
    var unsettled: String? {
        guard clients.isStopped else { return nil }
        return remains(of: "a long command", in: [slot], [.lock], unlessLost: [.staged, .garbage])
            ?? (clients.pendingCount == 0 ? nil : "a client of long commands still waits")
    }

    func checkWhatIsLeft() {
        func number(_ key: String) -> Int {
            let name: [UInt8] = Self.database.name(of: Array(key.utf8))
            return committedEntry(name, in: slot).flatMap { Int(String(decoding: $0.value, as: UTF8.self)) } ?? 0
        }
        let (runs, added): (Int, Int) = (number("k1"), number("sum") - number("k1"))
        if Set(Self.keys.map(number)).count != 1 { fail("the keys hold \(Self.keys.map(number))") }
        if !(scripts.acknowledged...scripts.sent).contains(runs) {
            fail("\(runs) scripts took effect, of \(scripts.acknowledged) to \(scripts.sent)")
        }
        if !(increments.acknowledged...increments.sent).contains(added) {
            fail("\(added) increments are counted, of \(increments.acknowledged) to \(increments.sent)")
        }
    }
}
