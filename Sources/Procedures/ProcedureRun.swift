import TorcBase
import TorcCommands
import TorcEngine
import TorcModel
import TorcRedis
import TorcRequests

typealias Words = UnsafeBufferPointer<Bytes>

/// Runs procedures on one view, one after the other.
///
/// Invariant: a command that fails, or a script that is killed or ended by a limit, has written nothing and published nothing. Other commands of
/// its procedure stay, unless it was a transaction's and met a limit that Redis has not.
final class ProcedureRun {
    /// How one command has ended.
    struct End {
        /// True for the commands that look at the clock by themselves, if they take any time.
        var isQuick: Bool = false
        var mayWrite: Bool = true
        var fault: RedisFault?
    }

    /// The work of a command beside what its handler counts.
    static let stepsPerCommand: Int = 32
    /// A command with more words goes straight into slices.
    private static let wordsAtOnceMax: Int = 8_192
    private static let guessLooksMin: Int = 256
    /// A copy leaves longer replies of collections to the primary, which can make them in pieces.
    private static let copyReplyBytesMax: Int = 1 << 20
    /// Of the memory for replies so much is kept.
    private static let keptBytesMax = 512 << 10

    /// Which keeps this.
    unowned(unsafe) let runner: CommandRunner
    /// Nil: it is only to be found out which slot a procedure needs.
    let view: (any SlotView)?
    let draft: Draft
    /// Its reply is that of the latest command.
    let context: Context
    var reply = ProcedureReply()
    /// The replies of a pipeline, or of a transaction that runs from its buffer.
    var joinedReplies: [UInt8] = []
    /// Of the script that runs: where it began, whether it may write, whether a limit has refused one of its commands, and the
    /// interpreter that has a function's variables.
    var script: (start: Draft.Mark, mayWrite: Bool, hasMetLimit: Bool, library: Lua?)?
    /// True once the running script may add data to a database that is over its `maxmemory`.
    var scriptIgnoresMaxmemory: Bool = false
    /// Of who sent the procedure; nil: he may do everything.
    private(set) var rights: Rights?
    /// The keys that need not be reported any more; nil unless the procedure `reportsReads`.
    var reportedKeys: Set<[UInt8]>?
    var denials: [Denial] = []
    private var knownRights = RightsCache()
    /// Where there is no view: that of the first key.
    var neededSlot: Slot?
    /// Of the transaction, or of the latest command that stands alone. Once it is used up, nothing that was computed in it counts.
    var share: TimeShare = TimeShare()
    private(set) var looks: Int = 0
    /// How many there had been when the run became a guess.
    private var looksBeforeGuess: Int?
    /// True if the share is used up only because a command has named a key of another slot.
    private(set) var hasLeftSlot: Bool = false
    /// True if the share is used up only because the procedure needs a database that a long command holds, or a key that is not there yet.
    private(set) var hasYielded: Bool = false
    /// True if the share is used up only because blocked clients have to be served first.
    private(set) var awaitsWaiters: Bool = false
    private(set) var awaitedKeys: (any AwaitedKeys)?
    /// A later piece of a long reply is short, and is never given up.
    private var isPiece: Bool = false

    init(of runner: CommandRunner, on view: (any SlotView)?) {
        self.runner = runner
        self.view = view
        draft = view?.draft ?? Draft { _, _ in }
        context = Context(on: draft, of: view)
        context.isLate = { [unowned self] in isLate() }
        context.leaveLoop = { [unowned self] in leaveLoop() }
        context.leaveSlot = { [unowned self] in
            hasLeftSlot = true
            share.useUp()
        }
        context.yield = { [unowned self] in
            hasYielded = true
            share.useUp()
        }
        if let steps = runner.stepsPerLook { context.stepsPerLook = steps }
    }

    var database: Database { context.database }
    var now: Timestamp { draft.now }

    func begin(in database: Database, seed: UInt64, hasRoom: Bool) {
        (context.database, context.random, context.attempt, context.pieces) = (database, Random(seed: seed), .only, Pieces())
        (neededSlot, share, looks, context.hasRoom) = (nil, TimeShare(), 0, hasRoom)
        (context.lookups, context.repliesWithOldString) = ((0, 0), false)
        (looksBeforeGuess, hasLeftSlot, hasYielded) = (nil, false, false)
        (awaitedKeys, awaitsWaiters) = (view?.awaitedKeys, false)
    }

    func run(_ procedure: Procedure, seed: UInt64) throws(OperationFault) -> [UInt8] {
        begin(in: procedure.database, seed: seed, hasRoom: procedure.need == .nothing || view?.hasRoom != false)
        reply = ProcedureReply(capacity: 32 * procedure.commands.count + (procedure.isWrite ? 0 : 128))
        reportedKeys = procedure.reportsReads ? [] : nil
        if let bytes = procedure.rights { rights = knownRights.rights(of: bytes) }
        defer {
            (reply, reportedKeys) = (ProcedureReply(), nil)
            if rights != nil { (rights, denials) = (nil, []) }
            beginReply(.two)
        }
        do {
            switch procedure.manner {
            case .whole: try runWhole(procedure)
            case .pipeline: try runPipeline(procedure)
            case .alone, .woken, .piece: try runAlone(procedure)
            }
        } catch {
            draft.isVoid = true
            throw error
        }
        if !procedure.isWrite, view != nil {
            view?.noteLookups(Int(context.lookups.all), misses: Int(context.lookups.misses), in: database)
            reply.append(ReadSummary(version: draft.latestVersion, lookups: context.lookups.all, misses: context.lookups.misses))
        }
        for denial in denials { reply.append(denial: denial.bytes) }
        return reply.bytes
    }

    // MARK: Time

    private func isLate() -> Bool {
        guard !isPiece else { return false }
        looks += 1
        if draft.isGuess, script != nil { limitGuess() }
        if let clock = runner.clock { share.look(at: clock()) } else if runner.gate?.isAbandoned == true { share.useUp() }
        return share.isUsedUp
    }

    /// A script may loop for ever on what it has guessed. A guess gets as much work again as came before it, so that each run of a long
    /// script gets further than the last.
    private func limitGuess() {
        let before: Int = looksBeforeGuess ?? looks
        looksBeforeGuess = before
        if looks > 2 * before + Self.guessLooksMin { share.useUp() }
    }

    @inline(__always)
    func isLate(after steps: Int) -> Bool { share.isUsedUp || context.isLate(after: steps) }

    /// Gives the procedure up if it runs on the loop.
    @discardableResult
    func leaveLoop() -> Bool {
        if runner.clock != nil, !isPiece { share.useUp() }
        return share.isUsedUp
    }

    func awaitWaiters() {
        awaitsWaiters = true
        share.useUp()
    }

    private func overrun() -> OperationFault {
        guard !hasYielded, !awaitsWaiters else { return .interrupted }
        guard !hasLeftSlot else { return .otherSlot }
        view?.noteOverrun()
        return .procedureTooSlow
    }

    // MARK: Commands

    private func runWhole(_ procedure: Procedure) throws(OperationFault) {
        var scripts: Int = 0
        // With too long a reply nothing of it will count.
        for command in procedure.commands where neededSlot == nil && reply.bytes.count <= Limits.replyBytesMax {
            draft.settle()
            let end = run(command, of: procedure, &scripts, from: draft.mark())
            guard !isLate(after: Self.stepsPerCommand) else { throw overrun() }
            // Redis would have done it, and what follows may count on that.
            if let limit = end.fault?.limit { throw limit }
            appendReply()
            if draft.events != nil { (view as? CrossSlotView)?.noteEndOfCommand() }
        }
    }

    private func runPipeline(_ procedure: Procedure) throws(OperationFault) {
        var scripts: Int = 0
        let isValid: Bool = runPipeline(isWrite: procedure.isWrite) { step in
            _ = procedure.commands.allSatisfy { command in step { run(command, of: procedure, &scripts, from: $0) } }
        }
        guard isValid else { throw .interrupted }
        joinedReplies.withUnsafeBytes { reply.append(reply: $0) }
    }

    private func runAlone(_ procedure: Procedure) throws(OperationFault) {
        guard let command = procedure.commands.first else { return }
        if case .piece(let rest) = procedure.manner { (context.pieces.done, isPiece) = (Int(clamping: rest.done), true) }
        defer { isPiece = false }
        context.pieces.bytesMax =
            procedure.wokenWaiter != nil || draft.scope == .allSlots
            ? .max : view?.isOfCopy == true ? Self.copyReplyBytesMax : runner.pieceBytes
        context.attempt = procedure.wokenWaiter != nil ? .again : .first
        draft.settle()
        var scripts: Int = 0
        let fault: RedisFault? = run(command, of: procedure, &scripts, from: draft.mark()).fault
        if let fault, hasOutlivedOneShard(command, fault) { throw .ringHasSplit }
        if share.isUsedUp { throw overrun() }
        try appendOnlyReply(to: procedure, fault)
    }

    private func appendOnlyReply(to procedure: Procedure, _ fault: RedisFault?) throws(OperationFault) {
        if let wait = context.wait.take() { return reply.append(.wait(wait)) }
        if view?.isOfCopy == true, context.pieces.rest != nil || fault == RedisFault(.damaged) { throw .interrupted }
        if context.repliesWithOldString, procedure.scripts.isEmpty { view?.allowUnloggedReply() }
        var earlier: ProcedureReply.Rest?
        if case .piece(let rest) = procedure.manner { earlier = rest }
        // An error cannot stand behind the pieces that have left.
        if earlier != nil, let fault { throw fault.limit ?? .damaged }
        if let (key, done) = context.pieces.rest, let snapshot = earlier?.snapshot ?? view?.keep(key) {
            reply.append(.rest(.init(snapshot: snapshot, done: UInt64(done))))
        }
        appendReply(from: earlier == nil ? 0 : context.pieces.start)
        if let expiry = draft.removedExpiry, CommandTable.find(procedure.commands[0])?.mayWait == true {
            reply.append(removedExpiry: expiry)
        }
    }

    func appendReply(from start: Int = 0) {
        context.reply.output.withWhole { reply.append(reply: Bytes(rebasing: $0.dropFirst(start))) }
    }

    func beginReply(_ version: RESPVersion) {
        context.reply.output.removeAll(keptMax: Self.keptBytesMax)
        context.reply.version = version
    }

    /// - Parameter scripts: how many the commands before it have run.
    private func run(_ command: RESPCommand, of procedure: Procedure, _ scripts: inout Int, from start: Draft.Mark) -> End {
        var end: End = End()
        func nextScript() -> Script? {
            defer { scripts += 1 }
            return scripts < procedure.scripts.count ? procedure.scripts[scripts] : nil
        }
        if command.hasLargeWords { context.largeArguments = command }
        command.withWords { end = run($0, procedure.version, script: nextScript, from: start) }
        return end
    }

    /// Runs one command of a client, and leaves its reply in the context.
    /// - Parameter script: is asked if the command runs one.
    func run(_ words: Words, _ version: RESPVersion, script: () -> Script?, from start: Draft.Mark) -> End {
        beginReply(version)
        defer { context.largeArguments = nil }
        var end: End = End()
        do throws(RedisFault) {
            let info: CommandInfo = try info(of: words)
            if words.count > Self.wordsAtOnceMax, leaveLoop() { throw RedisFault(.procedureTooSlow) }
            if case .script(let kind) = info.kind {
                // Its commands have other arguments.
                context.largeArguments = nil
                try run(script(), words, kind, from: start)
            } else {
                (end.isQuick, end.mayWrite) = (info.kind.isData, info.isWrite)
                try carryOut(words, info)
            }
        } catch {
            refuse(error, from: start)
            end.fault = error
        }
        return end
    }

    func refuse(_ fault: RedisFault, from start: Draft.Mark) {
        draft.undo(to: start)
        beginReply(context.reply.version)
        context.reply.refuse(fault)
        context.wait = nil
    }

    /// What a client sent has been checked before.
    func info(of words: Words) throws(RedisFault) -> CommandInfo {
        guard let info = CommandTable.find(words[0]),
            let fits = info.isContainer
                ? info.page(of: RESPCommand(words))?.accepts(count: words.count) : info.accepts(count: words.count)
        else { throw CommandTable.unknownInScript(RESPCommand(words)) }
        guard fits else { throw RedisFault("ERR Wrong number of args calling Redis command from script") }
        // MEMORY STATS has an entry of its own.
        return info.isContainer ? CommandTable.find(RESPCommand(words)) ?? info : info
    }
}

extension RedisFault {
    var limit: OperationFault? {
        [.procedureTooLarge, .procedureTooSlow, .batchTooLarge].first { RedisFault($0) == self }
    }

    /// True for a limit of size or time, a full node, and a corrupt value.
    var isLimitOfTorc: Bool {
        limit != nil || self == .keyTooLong || self == .tooLong || self == RedisFault(.damaged) || bytes.starts(with: "OOM ".utf8)
    }
}

extension RESPCommand {
    init(_ words: Words) { self.init(count: words.count) { words[$0] } }
}
