import TorcBase
import TorcCoordination
import TorcInterface
import TorcModel
import TorcRequests

/// Clients of cross-slot transactions, in four slots of their own.
///
/// Most read strings and append their number to them, by MULTI, by a script whose keys depend on what it has read, or in one slot.
/// `AppendHistory` checks what they saw. The others move elements between paged lists, and rename one, so pages cross slots too, or rename a
/// token that others list.
final class CrossSlotWorkload: SideWorkload {
    /// A transaction of the history.
    struct Step {
        let number: Int
        let procedure: Procedure
        /// Of its first key.
        let slot: Slot
        let began: Instant
        /// Makes the key, the length and the last number of each observation of the reply's numbers.
        let triples: ([Int]) -> [Int]
        /// Set if a bare GET of this key stands for the procedure, unless that is in a bundle.
        var bareKey: [UInt8]?

        var mayJoinBundle: Bool { !procedure.spansSlots || procedure.lossesMax > 1 }
    }

    static let slots: [Slot] = (0..<4).map { Slot(key: Array(key($0).utf8)) }
    private static let keyCount: Int = 8
    private static let digits: Int = 6
    private static let lists: [String] = (0..<4).map { "{x\($0)}list" }
    private static let elements: Int = 48
    private static let tokens: [String] = (0..<4).map { "{x\($0)}token" }

    /// Observes its first key and, by what that holds, two others, to which it appends.
    private static let script: Script = Script(
        sha: Array(repeating: 0x63, count: Script.shaBytes),
        text: Array(
            """
            local reply = {}
            local function observe(index)
                local key = '{x' .. index % 4 .. '}' .. index
                local length = redis.call('strlen', key)
                for _, number in ipairs({index, length, tonumber(redis.call('getrange', key, -\(digits), -1)) or 0}) do
                    reply[#reply + 1] = number
                end
                return key, length
            end
            local _, length = observe(ARGV[2] + 0)
            for step = 1, 2 do redis.call('append', (observe((length / \(digits) + ARGV[2] + step * 3) % \(keyCount))), ARGV[1]) end
            return reply
            """.utf8), isReadOnly: false)

    private var history: AppendHistory = AppendHistory()

    init(_ world: World) { super.init(world, number: 44) }

    private static func key(_ index: Int) -> String { "{x\(index % 4)}\(index)" }

    func start() {
        for client: UInt64 in 0..<4 { transact(as: client) }
        let elements: [String] = (0..<Self.elements).map { String(repeating: "e", count: 70) + String($0) }
        send(Self.procedure([["rpush", Self.lists[0]] + elements], isWrite: true), in: Self.slots[0], pause: .zero) {
            [unowned self] in
            guard case .written = $0, $0?.lacksRoom == false else { return }
            moveElements()
            countElements()
        }
        send(Self.procedure([["set", Self.tokens[0], "1"]], isWrite: true), in: Self.slots[0], pause: .zero) { [unowned self] in
            guard case .written = $0, $0?.lacksRoom == false else { return }
            moveToken()
            listTokens()
        }
    }

    private static func procedure(_ commands: [[String]], isWrite: Bool, spansSlots: Bool = true) -> Procedure {
        var procedure: Procedure = Procedure(
            commands.map { RESPCommand($0.map { Array($0.utf8) }) }, in: .zero, .two, isWrite: isWrite)
        (procedure.spansSlots, procedure.need) = (spansSlots, isWrite ? .room : .asItComes)
        return procedure
    }

    private func send(
        _ procedure: Procedure, in slot: Slot, as name: ClientRequest? = nil, pause: Duration,
        _ hear: @escaping (Outcome?) -> Void
    ) {
        let submit = { [unowned self] (node: SimulatedNode, token: UInt64) -> Void in
            world.note("\(node) is asked a transaction from slot \(slot) (\(token))", node: node.number)
            node.process?.coordinator.submit(
                .procedure(procedure), key: [], slot: slot, consistency: .quorum, token: token, request: name)
        }
        clients.send(pause: pause, submit, hear: hear)
    }

    private static func lines(of outcome: Outcome?) -> [Substring] {
        var (reply, lines): (ProcedureReply?, [Substring]) = (outcome?.procedureReply, [])
        while let bytes = reply?.next(publish: { _ in }) {
            lines += String(decoding: bytes, as: UTF8.self).split(separator: "\r\n", omittingEmptySubsequences: false).dropLast()
        }
        return lines
    }

    /// The integers and strings of a reply, in their order. Nil if it has none, or has an error.
    private static func values(of outcome: Outcome?) -> [Substring]? {
        let lines: [Substring] = lines(of: outcome)
        if outcome == .notFound { return ["0", "0"] }
        if case .found(let entry) = outcome {
            return ["\(entry.value.count)", Substring(decoding: entry.value.suffix(digits), as: UTF8.self)]
        }
        guard outcome?.procedureReply != nil, !lines.contains(where: { $0.first == "-" }) else { return nil }
        return lines.filter { $0.first != "*" && $0.first != "$" }.map { $0.first == ":" ? $0.dropFirst() : $0 }
    }

    // MARK: Appends

    private func transact(as client: UInt64) {
        world.schedule(after: clients.random.duration(in: .zero ... .milliseconds(120))) { [unowned self] in
            guard !clients.isStopped else { return }
            let keys: [Int] = Array((0..<Self.keyCount).shuffled(using: &clients.random).prefix(3))
            switch Int.random(in: 0..<7, using: &clients.random) {
            case 0: run(beginScript(from: keys[0]), as: client)
            case 1: run(beginObserving(Array(keys.prefix(1)), appends: 1), as: client)
            // A leader that is cut off from all others can still be asked this.
            case 2: run(beginObserving([keys[0], (keys[0] + 4) % Self.keyCount], appends: 0), as: client)
            case let kind: run(beginObserving(keys, appends: kind - 3), as: client)
            }
        }
    }

    func beginStepsOfPipeline(using random: inout Random) -> [Step] {
        // Only commands of one slot are open together, so every third pipeline keeps to the two keys of one.
        let slot: Int? = random.chance(permille: 333) ? Int.random(in: 0..<4, using: &random) : nil
        let keys: [Int] = slot.map { [$0, $0 + 4] } ?? Array(0..<Self.keyCount)
        return (0..<Int.random(in: 2...8, using: &random)).map { _ in
            let (key, kind): (Int, Int) = (keys.randomElement(using: &random) ?? 0, Int.random(in: 0..<8, using: &random))
            guard kind > 0 else { return beginScript(from: key) }
            var step: Step = beginObserving(kind == 1 ? [key, (key + 1) % Self.keyCount] : [key], appends: kind < 5 ? 1 : 0)
            if kind >= 6 { step.bareKey = Array(Self.key(key).utf8) }
            return step
        }
    }

    private static func text(of number: Int) -> String {
        String(repeating: "0", count: digits - String(number).count) + String(number)
    }

    /// Observes the keys, and appends to the last ones.
    private func beginObserving(_ keys: [Int], appends: Int) -> Step {
        let number: Int = history.begin(at: world.now, appends: appends)
        let reads: [[String]] = keys.map(Self.key).flatMap { [["strlen", $0], ["getrange", $0, "-\(Self.digits)", "-1"]] }
        let writes: [[String]] = keys.suffix(appends).map { ["append", Self.key($0), Self.text(of: number)] }
        // These join two of the slots, and need pages of the first. That divides the transaction, unless one shard has the two.
        let extras: [[String]] =
            keys.count == 3 && number % 4 == 1
            ? [["sintercard", "2"] + keys.suffix(2).map { Self.key($0) + "none" }, ["lpos", Self.lists[keys[0] % 4], "none"]] : []
        var procedure: Procedure = Self.procedure(reads + writes + extras, isWrite: appends > 0, spansSlots: keys.count > 1)
        // This makes it no bundle, so that it fetches its keys and may only read some of their shards.
        if keys.count > 1, number % 2 == 0 { procedure.lossesMax = 1 }
        return Step(number: number, procedure: procedure, slot: Self.slots[keys[0] % 4], began: world.now) { numbers in
            keys.indices.flatMap { [keys[$0], numbers[2 * $0], numbers[2 * $0 + 1]] }
        }
    }

    /// It is sent to the slot of its one declared key, whose leader finds that it needs others.
    private func beginScript(from key: Int) -> Step {
        let number: Int = history.begin(at: world.now, appends: 2)
        let sha: String = String(decoding: Self.script.sha, as: UTF8.self)
        var procedure: Procedure = Self.procedure(
            [["evalsha", sha, "1", Self.key(key), Self.text(of: number), String(key)]], isWrite: true, spansSlots: false)
        procedure.scripts = [Self.script]
        return Step(number: number, procedure: procedure, slot: Self.slots[key % 4], began: world.now) { $0 }
    }

    /// Every third is named, and sent again until its outcome is known. A client keeps its origin: a shard that has dropped the marks
    /// of too many origins cannot tell a new write from a forgotten one, and `Workload` allows no such answer.
    private func run(_ step: Step, as client: UInt64, retries: Int = 0) {
        let isNamed: Bool = step.procedure.isWrite && step.number % 3 == 0
        let id: RequestID = RequestID(origin: RequestID.originOfClient(44 << 32 | client), number: UInt64(step.number))
        let name: ClientRequest? = isNamed ? ClientRequest(id: id, isRetry: retries > 0) : nil
        send(step.procedure, in: step.slot, as: name, pause: .zero) { [unowned self] outcome in
            // A refusal says nothing of the earlier attempts.
            let isInDoubt: Bool = Self.values(of: outcome) == nil && (retries > 0 || outcome?.mayHaveWritten != false)
            if isInDoubt, isNamed, retries < 3 { return run(step, as: client, retries: retries + 1) }
            if !isInDoubt { _ = end(step, with: outcome) }
            transact(as: client)
        }
    }

    /// - Returns: whether it is known to have taken effect.
    func end(_ step: Step, with outcome: Outcome?, after predecessor: Int? = nil) -> Bool {
        guard let numbers = Self.values(of: outcome).map({ step.triples($0.map { Int($0) ?? 0 }) }) else {
            if outcome?.mayHaveWritten == false, outcome?.procedureReply == nil { history.end(step.number, .failed) }
            return false
        }
        let observations: [AppendHistory.Observation] = stride(from: 0, to: numbers.count, by: 3).map {
            AppendHistory.Observation(key: numbers[$0], count: numbers[$0 + 1] / Self.digits, last: numbers[$0 + 2])
        }
        let intact: [AppendHistory.Observation] = observations.filter {
            step.procedure.isWrite || !showsRot($0, since: step.began)
        }
        if intact.count < observations.count { world.skip(\.corruptReads) }
        history.end(step.number, .done(at: world.now, intact), after: predecessor)
        return true
    }

    /// Within one shard, a transaction that only reads is a plain read. It verifies nothing, so it may see a rotten value of its key.
    private func showsRot(_ seen: AppendHistory.Observation, since began: Instant) -> Bool {
        world.checks.rot.overlapping(in: Self.slots[seen.key % 4], since: began).contains { rot in
            let (original, corrupt): ([UInt8], [UInt8]) = (rot.original.value, rot.corrupt.value)
            return rot.key == Array(Self.key(seen.key).utf8) && original.suffix(Self.digits) != corrupt.suffix(Self.digits)
                && seen.count == corrupt.count / Self.digits
                && seen.last == Int(String(decoding: corrupt.suffix(Self.digits), as: UTF8.self)) ?? 0
        }
    }

    // MARK: Lists

    private func moveElements() {
        let order: [Int] = Self.lists.indices.shuffled(using: &clients.random)
        let (source, target): (String, String) = (Self.lists[order[0]], Self.lists[order[1]])
        let moves: [[String]] = Array(
            repeating: ["lmove", source, target, "left", "right"], count: Int.random(in: 1...20, using: &clients.random))
        let commands: [[String]] =
            clients.random.chance(permille: 300) ? [["renamenx", source, target]] + moves.prefix(1) : moves
        send(Self.procedure(commands, isWrite: true), in: Self.slots[order[0]], pause: .milliseconds(300)) { [unowned self] _ in
            moveElements()
        }
    }

    private func countElements() {
        let procedure: Procedure = Self.procedure(Self.lists.map { ["lrange", $0, "0", "-1"] }, isWrite: false)
        let began: Instant = world.now
        send(procedure, in: Self.slots[0], pause: .milliseconds(400)) { [unowned self] outcome in
            let found: [Substring]? = Self.values(of: outcome)
            if outcome?.procedureReply != nil, found?.count != Self.elements || Set(found ?? []).count != Self.elements,
                !Self.slots.contains(where: {
                    clients.rotExcuses(Self.lines(of: outcome), to: Self.lists, of: .zero, $0, since: began)
                })
            {
                fail(
                    found.map { "a reader saw \($0.count) elements in the lists, \(Set($0).count) of them distinct" }
                        ?? "a reader of the lists got an error: \(Self.lines(of: outcome).filter { $0.first == "-" })")
            }
            countElements()
        }
    }

    // MARK: The token

    private func moveToken() {
        let order: [Int] = Self.tokens.indices.shuffled(using: &clients.random)
        let renames: [[String]] = order.dropFirst().map { ["renamenx", Self.tokens[$0], Self.tokens[order[0]]] }
        send(Self.procedure(renames, isWrite: true), in: Self.slots[order[1]], pause: .milliseconds(150)) { [unowned self] _ in
            moveToken()
        }
    }

    private func listTokens() {
        let procedure: Procedure = Self.procedure([["keys", "{x?}token"]], isWrite: false)
        send(procedure, in: Self.slots[0], pause: .milliseconds(400)) { [unowned self] outcome in
            if let found = Self.values(of: outcome), found.count != 1 { fail("KEYS has listed the tokens \(found)") }
            listTokens()
        }
    }

    // MARK: Backups

    /// A backup that shows one moment is a transaction that reads every key.
    /// - Returns: its number.
    func beginBackup() -> Int { history.begin(at: world.now, appends: 0) }

    func endBackup(_ number: Int, with content: BackupWorkload.Content) {
        let observations: [AppendHistory.Observation] = appendedNumbers { content[$1]?[$0] }.enumerated().map { key, list in
            AppendHistory.Observation(key: key, count: list.count, last: list.last ?? 0)
        }
        history.end(number, .done(at: world.now, observations))
    }

    // MARK: At rest

    private func fail(_ text: String) {
        if Self.slots.allSatisfy({ world.checks.judge(of: $0) != nil }) { world.fail(.serializable, text) }
    }

    /// What is not yet as it should be; nil: all is.
    var unsettled: String? {
        guard clients.isStopped else { return nil }
        return remains(of: "a transaction", in: Self.slots, [.lock, .decisions, .votes], unlessLost: [.staged, .garbage])
            ?? (clients.pendingCount == 0 ? nil : "a client of cross-slot transactions still waits")
    }

    func checkHistory() {
        if let problem = history.problem(with: appendedNumbers(committedEntry)) { fail(problem) }
    }

    func problem(ofBackup content: BackupWorkload.Content, since start: Instant) -> String? {
        history.problem(ofBackup: appendedNumbers { content[$1]?[$0] }, since: start)
    }

    private func appendedNumbers(_ entry: ([UInt8], Slot) -> Entry?) -> [[Int]] {
        (0..<Self.keyCount).map { index in
            let value: [UInt8] = entry(Array(Self.key(index).utf8), Self.slots[index % 4])?.value ?? []
            return stride(from: 0, to: value.count, by: Self.digits).map {
                Int(String(decoding: value[$0...].prefix(Self.digits), as: UTF8.self)) ?? 0
            }
        }
    }
}
