import TorcAdmin
import TorcBase
import TorcModel
import TorcProtocol
import TorcRequests

/// What a Redis client has said of its connection, and what the next command of it asks. Pure: it is told commands and
/// returns what is to be done.
///
///     ordinary ── MULTI ──▶ queueing ── EXEC, DISCARD, RESET ──▶ ordinary
///                             └── a command that cannot be queued ──▶ broken, which EXEC refuses
package struct RedisSession: ~Copyable {
    package enum Step: Equatable {
        /// The reply has been written.
        case answered
        /// The same, and the connection is to be closed behind it.
        case closing
        /// The same, and the connection is not logged in any more.
        case reset
        /// The refusal has been written.
        indirect case denied(Denial, DenialLog.Context)
        /// `welcome` answers it, where the password is right.
        indirect case logIn(LoginCall)
        /// A command on keys of one slot.
        case data(CommandInfo, Slot)
        /// A command on keys of several slots, with the slot of its first key.
        case crossSlot(CommandInfo, Slot)
        indirect case procedure(ProcedureCall)
        /// EVAL or its kin; nil: it names no key, or keys of several slots.
        case script(CommandInfo, Slot?)
        case watch([[UInt8]])
        /// - Parameter patience: nil: without end.
        case wait(replicas: Int64, patience: Duration?)
        case node(NodeCommand)
    }

    /// A key, and what was there.
    package struct Watched: Equatable {
        package let key: [UInt8]
        package let database: Database
        /// Nil: nothing.
        package let version: Version?

        /// How far its slot was.
        package var position = SeenVersions.unknown

        package init(key: [UInt8], in database: Database = .zero, version: Version?) {
            self.database = database
            self.key = key
            self.version = version
        }

        var expectation: KeyedWrite {
            KeyedWrite(key: database.name(of: key), write: Write(.read, if: version.map { .version($0) } ?? .absent, for: .kept))
        }
    }

    /// What the connection is called by others.
    package let id: Int64
    package internal(set) var version = RESPVersion.two { didSet { updateCommandFlags() } }
    package var name: [UInt8] = []
    package var library: [UInt8] = []
    package var libraryVersion: [UInt8] = []
    /// Set by CLIENT NO-EVICT and NO-TOUCH, and shown by CLIENT LIST.
    package var isNoEvict: Bool = false
    package var isNoTouch: Bool = false
    package internal(set) var database = Database.zero
    /// The ring's layout. Database 0 changes its form only while the node is in no ring, when nothing is queued or watched.
    package var layout: DatabaseLayout = .sharded { didSet { database = layout.resolve(database) } }
    package var consistency = Consistency.quorum
    package internal(set) var isReadOnly = false
    /// Set by CLIENT PIPELINE-ORDER; nil follows the ring.
    package var pipelineOrder: PipelineOrder?
    /// Whether its node tells clients where to go, as Redis Cluster does: HELLO says so.
    package var isOfCluster = false
    /// True if any command, transaction or script may be sent as it is, and keeps its place in the pipeline.
    package var hasOneLog: Bool { layout == .oneShard && !isOfCluster }
    /// The same for the commands of the selected database.
    package var isInOneLog: Bool { database != .zero || hasOneLog }
    /// Why a transaction may not queue a command that adds data; nil if the database has room.
    package var memoryRefusal: String?
    /// True on the read-only port. Its `rights` refuse the writes.
    package var isOfReplica: Bool = false
    /// True while commands on keys are refused because their pipeline has run out of time.
    package var isShedding: Bool = false { didSet { updateTakesPlain() } }
    /// The place of the latest command in `CommandTable.pages`; -1: there was none, or nobody has it.
    package private(set) var lastCommand = -1
    /// Whether it had a name that nobody knows, or too many or too few words.
    package private(set) var hasRejected = false

    /// Nil: it may do everything.
    package var rights: Rights? { didSet { queue?.hasOtherRights = true } }
    package internal(set) var queue: TransactionQueue? { didSet { updateTakesPlain() } }
    /// What CLIENT REPLY has asked for.
    package internal(set) var muting = Muting.none { didSet { updateTakesPlain() } }
    package var listening: Listening = [] { didSet { updateTakesPlain() } }
    /// Nil unless CLIENT TRACKING is on.
    package var tracking: TrackingMode? {
        didSet {
            updateTakesPlain()
            updateCommandFlags()
        }
    }
    /// What the connection's state says about each of its commands.
    package private(set) var commandFlags: CommandView.Flags = []
    package internal(set) var watched: [Watched] = []

    package init(id: Int64) { self.id = id }

    /// -1: it is in no transaction.
    package var queuedCommands: Int { queue?.count ?? -1 }
    /// The database of the next queued command; nil outside a transaction.
    package var queueDatabase: Database? { queue?.database }
    /// The size of the queued arguments.
    package var queuedBytes: Int { queue?.bytes ?? 0 }

    /// As Redis shows it: `client|list`, or `NULL`.
    package var lastCommandName: String {
        CommandTable.pages.indices.contains(lastCommand) ? CommandTable.pages[lastCommand].name : "NULL"
    }

    /// Whether plain commands are carried out and answered, whatever was said before: in a transaction they are queued, by
    /// `take`.
    package private(set) var takesPlain = true

    private mutating func updateTakesPlain() {
        takesPlain = queue == nil && isUndisturbed
    }

    private mutating func updateCommandFlags() {
        commandFlags = CommandView.Flags(version, reportsReads: tracking?.tracksReads == true)
    }

    /// Only `take` uses up CLIENT CACHING.
    private var isUndisturbed: Bool {
        muting == .none && listening.isEmpty && !isShedding && tracking?.isCachingSet != true
    }

    /// Whether commands on keys are simply queued.
    package var isQueueing: Bool { queue != nil && isUndisturbed }

    /// Does what `take` would do with a command that is `isForLists` and has the right number of arguments, but writes no reply.
    /// - Precondition: `isQueueing`.
    /// - Returns: false if nothing was done, because `take` may refuse the command.
    package mutating func tryToQueue(_ command: RESPCommand, _ info: CommandInfo) -> Bool {
        guard queue?.database == database, rights?.denial(of: command, at: info.place, in: database) == nil,
            queue?.appendIfRoom(command, info) == true
        else { return false }
        (lastCommand, hasRejected) = (info.place, false)
        return true
    }

    /// At which level they are.
    package func levelOfPlain(isWrite: Bool) -> Consistency {
        let level: Consistency = isReadOnly && !isWrite ? .one : consistency
        // A copy could show a value whose invalidation has come already.
        return level == .one && !isWrite && tracking != nil ? .quorum : level
    }

    /// Whether it reads from copies: READONLY, or CLIENT CONSISTENCY one.
    package var readsCopies: Bool { levelOfPlain(isWrite: false) == .one }

    /// The last of some plain commands has been taken up.
    package mutating func notePlain(_ command: PlainCommand) {
        lastCommand = CommandTable.place(of: command)
    }

    /// The command of that place has been carried out without `take`.
    package mutating func note(_ place: Int) { lastCommand = place }

    /// WATCH has been answered.
    package mutating func watch(_ keys: [Watched]) {
        for item in keys where !watched.contains(where: { $0.key == item.key && $0.database == item.database }) {
            watched.append(item)
        }
    }

    /// A command was refused before it could be taken up. It counts as one for what is said without a reply.
    package mutating func refuseCommand() {
        if muting != .none { muting.pass() }
        queue?.isBroken = true
    }

    /// Takes a command up.
    /// - Parameters:
    ///   - now: the time of day.
    ///   - writer: for a reply that is known at once.
    package mutating func take(_ command: RESPCommand, at now: Timestamp, _ writer: inout RESPWriter) -> Step {
        if muting != .none { muting.pass() }
        lastCommand = -1
        hasRejected = true
        do throws(RedisFault) {
            guard let info = CommandTable.find(command) else { throw CommandTable.unknown(command) }
            lastCommand = info.place
            guard info.accepts(count: command.count) else { throw refusal(of: info) }
            if info.isContainer { lastCommand = try info.checkedPlace(of: command) }
            if let rights, let step = deny(command, info, by: rights, &writer) { return step }
            if !listening.isEmpty { try checkWhileListening(info) }
            if isShedding { try shed(info) }
            if queue != nil, info.addsData, let memoryRefusal { throw RedisFault(.full(memoryRefusal)) }
            hasRejected = false
            if queue != nil, !info.isForQueue { return try enqueue(command, info, &writer) }
            switch info.kind {
            case .data: return try take(data: command, info)
            case .script(let kind):
                _ = try kind.keyCount(of: command)
                let reach: CommandInfo.Reach? = try reach(of: command, info)
                return .script(info, hasOneLog ? reach?.slot ?? anySlot : reach.flatMap { $0.spansSlots ? nil : $0.slot })
            case .node(let kind)
            where hasOneLog && (kind == .flush || kind == .flushAll || kind.isOfDatabase && database == .zero):
                return .procedure(try ProcedureCall(command, info, in: database))
            case .node(.databaseSize) where database != .zero, .node(.randomKey) where database != .zero:
                return .procedure(try ProcedureCall(command, info, in: database))
            case .node(.flush) where database != .zero, .node(.keys) where database != .zero && !readsCopies:
                return .procedure(try ProcedureCall(command, info, in: database))
            case .node(let kind) where !isOfCluster && [.databaseSize, .flush, .flushAll].contains(kind):
                return .crossSlot(info, anySlot)
            case .node(.keys) where !isOfCluster && !readsCopies: return .crossSlot(info, anySlot)
            case .session(let kind): return try take(kind, command, at: now, &writer)
            case .node(let kind): return .node(kind)
            }
        } catch {
            queue?.isBroken = true
            writer.refuse(error)
            return .answered
        }
    }

    private func take(data command: RESPCommand, _ info: CommandInfo) throws(RedisFault) -> Step {
        if hasOneLog, info.mayRelocate || database == .zero {
            try info.checkPairs(of: command)
            return .data(info, try reach(of: command, info)?.slot ?? anySlot)
        }
        if let relocation = info.relocation(of: command, in: database) {
            guard !isOfCluster else {
                throw RedisFault("ERR \(info.name.uppercased()) to another database is not allowed in cluster mode")
            }
            return .crossSlot(info, relocation.resolved(in: layout).anchor)
        }
        // If the keys cannot be told, any primary says what is wrong.
        guard let reach = try reach(of: command, info) else { return .data(info, Slot(key: [])) }
        return reach.spansSlots ? .crossSlot(info, reach.slot) : .data(info, reach.slot)
    }

    /// Routes a command that names no key.
    package var anySlot: Slot { database.slot(of: []) }

    /// Cluster clients expect CROSSSLOT, except of MGET, MSET and the like.
    private func reach(of command: RESPCommand, _ info: CommandInfo) throws(RedisFault) -> CommandInfo.Reach? {
        let reach: CommandInfo.Reach? = try info.reach(of: command, in: database)
        guard !isOfCluster || reach?.spansSlots != true || info.merge != nil else { throw .crossSlot }
        return reach
    }

    /// Of a wrong number of words. EXEC ends its transaction with it.
    private mutating func refusal(of info: CommandInfo) -> RedisFault {
        guard case .session(.exec) = info.kind else { return .arity(info.name) }
        endTransaction()
        return .execAborted(by: RedisFault.arity(info.name).message)
    }

    private mutating func enqueue(
        _ command: RESPCommand, _ info: CommandInfo, _ writer: inout RESPWriter
    ) throws(RedisFault) -> Step {
        try queue?.add(command, info)
        if let chosen = queue?.database, chosen != database { try checkSelection(of: chosen) }
        writer.simple("QUEUED")
        return .answered
    }
}

extension CommandInfo {
    /// Whether a transaction that is being queued takes it up at once.
    fileprivate var isForQueue: Bool {
        switch kind {
        case .session(.multi), .session(.exec), .session(.discard), .session(.watch), .session(.quit),
            .session(.reset):
            true
        default: false
        }
    }
}
