import TorcAdmin
import TorcBase
import TorcConnections
import TorcCoordination
import TorcKeyspace
import TorcModel
import TorcProcedures
import TorcProtocol
import TorcRedis
import TorcRequests
import TorcServing
import TorcUV

/// The state that a node's Redis connections share, and the commands that concern the node.
package final class RedisNode {
    enum Taken {
        case answered
        /// Answered, and the connection must be closed.
        case closing
        case job(any RedisJob)
        case ring(RingQuery)
    }

    let node: NodeID
    /// Nil before the node has started and after it has stopped.
    var ring: (any RingView)? { clients.ring }
    unowned let clients: Clients
    /// True if the node answers MOVED for slots that it does not lead, as in Redis Cluster.
    package var redirects: Bool = false { didSet { updateTakesPlain() } }
    /// The order of connections that have not chosen one.
    var pipelineOrder: PipelineOrder { redirects ? .perKey : clients.pipelineOrder }
    var settings: EffectiveSettings = EffectiveSettings()
    /// `-cluster-commands yes`. It applies while the ring has stored no value.
    package var answersClusterProbes: Bool = false
    /// The SHA-1s of scripts that have used keys outside the slot that they were sent to.
    var spanningScripts: Set<[UInt8]> = []
    /// The commands that CLIENT PAUSE holds, or nil if there is no pause.
    var pause: Pause.Scope? { didSet { updateTakesPlain() } }
    var pauseEnd = ContinuousClock.now
    var pauseTimer: Timer?
    /// Why the node is cut off from the majority of its ring, or nil if it is not.
    var cutOffReason: String? { didSet { updateTakesPlain() } }
    let cutOffClients: CutOffClients = CutOffClients()
    /// True if commands may use the fast paths, which bypass the session.
    private(set) var takesPlain = true
    /// Whether DEBUG is served: for tests.
    package var allowsDebug = false
    /// The last keys of this node's recent SCAN pages.
    var places = CursorCache()
    var counters = CommandCounters()
    var rate = CommandRate()
    var inputRate: CommandRate = CommandRate()
    var outputRate: CommandRate = CommandRate()
    let idleClients: IdleClients = IdleClients()
    /// The resident memory of the process before it served a client.
    let startupBytes: UInt64 = UInt64(TorcUV.Process.residentBytes)
    let saves: Saves = Saves()
    let earlyWrites: EarlyWrites = EarlyWrites()
    let channels = Channels()
    let tracking: Tracking = Tracking()
    let diagnosis = Diagnosis()
    package private(set) lazy var peers: PeerAsker = PeerAsker(of: self)
    private(set) lazy var census: ClientCensus = ClientCensus(of: self)
    private(set) var ids: ClientIDs
    /// The counts of connections, expired keys and evicted keys at the last CONFIG RESETSTAT.
    private var idsBefore: Int64 = 0
    private(set) var expiredKeysBefore: UInt64 = 0
    var evictedKeysBefore: UInt64 = 0
    let begin = ContinuousClock.now
    /// The Unix time of `begin`. It is computed once, since a LASTSAVE that changed would announce a save.
    private(set) lazy var startSeconds: UInt64 = {
        let now: UInt64 = clients.loop.walltime / 1_000
        return now - min(now, UInt64((ContinuousClock.now - begin).components.seconds))
    }()

    package let runner = CommandRunner()
    let scripts: ScriptCache
    private(set) lazy var scriptLease: ScriptLease = ScriptLease(of: self)
    private(set) lazy var functions: FunctionStore = FunctionStore(of: self)
    /// As `Procedures.isTurnLong`.
    package var isTurnLong: () -> Bool = { false }
    var longProbes: LongProbes = LongProbes()

    package init(_ clients: Clients) {
        self.clients = clients
        node = clients.node
        ids = ClientIDs(node)
        scripts = ScriptCache(for: runner)
    }

    func updateTakesPlain() { takesPlain = !redirects && pause == nil && cutOffReason == nil && !diagnosis.looksAtAll }

    func nextClientID() -> Int64 {
        guard let ring else { return ids.next() }
        return ids.next(at: clients.loop.turnTime) { ring.nodes.map(\.node) + ring.gateways }
    }

    /// The Redis connections accepted since the last reset, including closed ones.
    var connections: Int64 { ids.count - idsBefore }

    func resetCounters() {
        counters = CommandCounters()
        clients.traffic = ClientTraffic()
        idsBefore = ids.count
        expiredKeysBefore = ring?.expiredKeys ?? 0
        evictedKeysBefore = ownEvictedKeys
    }

    func take(
        _ kind: NodeCommand, _ command: RESPCommand, of conversation: RedisConversation, _ writer: inout RESPWriter
    ) throws(RedisFault) -> Taken {
        if case .cluster = kind { try checkAnswersCluster(to: conversation.session) }
        if kind.hasOthersBeneath, Help.isAsked(command) {
            writer.simples(Help.text(of: command.nameText.uppercased()))
            return .answered
        }
        if let taken = try takeForRing(kind, command, of: conversation, &writer) { return taken }
        switch kind {
        // A cluster client adds up the nodes. Any other DBSIZE is a procedure.
        case .databaseSize: return .job(countingOwnKeys())
        case .scan: return .job(ScanJob(try ScanRequest(command)))
        case .keys: return .job(KeysJob(command[1]))
        case .randomKey: return .job(RandomKeyJob())
        case .flush, .flushAll:
            guard NodeCommand.isFlush(command) else { throw .syntax }
            if let flush = try conversation.flushOfOwnSlots(command) { return .job(flush) }
            writer.ok()
        case .script: return .job(try takeScript(command))
        case .function: return .job(FunctionJobs.running(function: command))
        case .client: return try takeClient(command, of: conversation, &writer)
        case .acl: return try takeACL(command, of: conversation, &writer)
        case .cluster:
            guard let ring else { throw RedisFault(.unavailable("this node stops")) }
            return try ClusterCommand(ring: ring, redirects: redirects).take(command, &writer)
        case .config: return try takeConfig(command, &writer)
        case .info: writer.text(information(command, asReplica: conversation.session.isOfReplica))
        case .role: role(asReplica: conversation.session.isOfReplica).write(to: &writer)
        case .subscribe(let kind): try conversation.subscribe(kind, command)
        case .unsubscribe(let kind): conversation.unsubscribe(kind, command)
        case .publish(let kind): try publish(kind, command, &writer)
        case .monitor: takeMonitor(of: conversation, &writer)
        case .save, .backgroundSave: return .job(try takeSave(kind, command))
        case .waitForSync: return try takeSyncWait(command, of: conversation, &writer)
        case .replicationOptions:
            try conversation.snapshotRequest.take(options: command)
            writer.ok()
        case .sync: return .job(try SnapshotJob(for: conversation))
        case .module: writer.array(0)
        case .pubSub, .lastSave, .memory, .lolwut: try report(kind, command, &writer)
        case .latency where command.slice(1).means("histogram"): writeHistograms(command, &writer)
        case .slowLog, .latency: throw .unknownForm(command.slice(1), of: command.nameText.uppercased())
        case .debug: try takeDebug(command, &writer)
        }
        return .answered
    }

    /// The refusals begin as that of a Redis without cluster mode. A node that sends MOVED always answers.
    private func checkAnswersCluster(to session: borrowing RedisSession) throws(RedisFault) {
        guard session.layout != .single, !session.isOfReplica else { throw .noCluster }
        switch redirects ? .yes : ring?.ringParameters.clusterCommands ?? .auto {
        case .yes: break
        case .no: throw .noCluster
        case .auto where answersClusterProbes && ring?.ringParameters[Parameter.Key(.clusterCommands)] == nil: break
        case .auto:
            guard ClusterCommands.isProbing(library: session.library) else { break }
            throw RedisFault(
                "ERR This instance has cluster support disabled for this library: give it one address, "
                    + "or run torc RING cluster-commands=yes")
        }
    }

    /// The commands that need no connection, change nothing and ask no other node.
    private func report(_ kind: NodeCommand, _ command: RESPCommand, _ writer: inout RESPWriter) throws(RedisFault) {
        switch kind {
        case .info: writer.text(information(command))
        case .pubSub: try takePubSub(command, &writer)
        case .lastSave: writer.integer(Int64(clamping: lastSaveSeconds))
        case .memory: if command.slice(1).means("stats") { writeMemoryFigures(&writer) } else { writer.text(memoryReport) }
        case .lolwut:
            if command.count > 2, command.slice(1).means("version") { _ = try command.integer(2) }
            writer.text("Torc \(Product.version), Redis ver. \(RedisVersion.text)\n")
        default: throw .notForScripts
        }
    }

    package func reportToScript(_ kind: NodeCommand, _ command: RESPCommand, _ version: RESPVersion) -> [UInt8] {
        var writer: RESPWriter = RESPWriter(version)
        do throws(RedisFault) { try report(kind, command, &writer) } catch { writer.refuse(error) }
        return writer.output.whole
    }

    /// True if SCAN, KEYS and RANDOMKEY cover this slot. Cluster clients ask every node, so for them a node covers only the slots
    /// that it leads.
    func walksOver(_ slot: Slot) -> Bool {
        guard redirects, let ring else { return true }
        return ring.configuration(of: slot)?.primary == ring.member
    }

    /// Estimates how many slots hold that many keys.
    func slots(with keys: Int) -> Int {
        guard let counts = ring?.counts, counts.keys > 0 else { return RingWalk.windowMax }
        return min(keys * counts.held / Int(clamping: counts.keys) + 1, RingWalk.windowMax)
    }

    /// - Throws: `MOVED`, if redirection is on and another node leads the slot.
    func redirect(_ slot: Slot, isRead: Bool, _ session: borrowing RedisSession) throws(RedisFault) {
        guard redirects, let ring, let primary = ring.configuration(of: slot)?.primary, primary != ring.member,
            !(isRead && session.isReadOnly && ring.isComplete(slot)), ring.isAlive(primary.node),
            let record = ring.record(of: primary.node)
        else { return }
        throw RedisFault("MOVED \(slot) \(record.address.host):\(record.address.port)")
    }

    private func takeDebug(_ command: RESPCommand, _ writer: inout RESPWriter) throws(RedisFault) {
        guard allowsDebug else {
            throw RedisFault("ERR DEBUG command not allowed: it is for tests, which start the node with -debug-command")
        }
        guard command.slice(1).means("sleep"), command.count == 3, let seconds = Double(command.slice(2).text),
            (0...60).contains(seconds)
        else { throw .unknownSubcommand(command.slice(1), of: "DEBUG") }
        TorcUV.Process.sleep(.milliseconds(Int64(seconds * 1_000)))
        writer.ok()
    }
}
