import TorcAdmin
import TorcBackups
import TorcBase
import TorcClient
import TorcConsole
import TorcFollowing
import TorcMigration
import TorcModel
import TorcProtocol
import TorcRequests
import TorcRestart
import TorcRingAccess
import TorcSetup
import TorcSnapshot

/// Carries out commands and prints what comes of them.
struct Executor {
    var client: TorcClient
    let passwordFile: String?
    /// That the user named.
    let servers: [NodeAddress]
    let timeout: Duration
    let consistency: Consistency
    /// Nil: the user named none.
    var database: Database?
    let printsJSON: Bool
    var printer: Printer

    /// SELECT: later commands go to that database.
    mutating func select(_ arguments: ArraySlice<[UInt8]>) throws(UsageError) {
        guard arguments.count == 1, let number = arguments.first.flatMap({ Int(String(word: $0)) }), let chosen = Database(number)
        else { throw UsageError("SELECT takes a database from 0 to \(Database.count - 1)") }
        var options: ClientOptions = client.options
        options.database = number
        do { client = try TorcClient(servers: servers.map(\.description), options: options) } catch {
            throw UsageError(error.message)
        }
        database = chosen
        printer.line("OK")
    }

    /// - Returns: nil when the command is to end.
    func run(_ words: [[UInt8]]) -> ExitCode? {
        do {
            return try run(Command(words: words))
        } catch {
            let failure: CLIError =
                switch error {
                case let error as CLIError: error
                case let error as TorcError: CLIError(error)
                default: .refused((error as? UsageError)?.message ?? "\(error)")
                }
            printer.error(failure.message)
            return failure.code
        }
    }

    private func run(_ command: Command) throws -> ExitCode? {
        let ring: RingInspector = RingInspector(client: client)
        switch command {
        case .exit: return nil
        case .help(let topic):
            printer.line(topic.flatMap(Command.manual(of:)) ?? Command.manual)
            return .ok
        case .status(let question): return try StatusCommand(question: question).run(ring, printsJSON: printsJSON, printer)
        case .doctor(let command): return try command.run(ring, printsJSON: printsJSON, printer)
        case .support(let command): return try command.run(ring, printsJSON: printsJSON, printer)
        case .restart(let command):
            return try command.run(RestartTarget(inspector: ring, place: place()), printsJSON: printsJSON, printer)
        case .get(let key, let showsVersion): return try ask(.get, key, showsVersion: showsVersion)
        case .admin(let operation): return try run(operation)
        case .databases: return try showDatabases(ring)
        case .hotKeys: return try HotKeysCommand.run(place(), printsJSON: printsJSON, printer)
        case .watch: return try WatchCommand(client: client, printsJSON: printsJSON, printer: printer).run()
        case .secret(let question):
            return try SecretCommand(client: client, servers: servers, printsJSON: printsJSON, printer: printer).run(question)
        case .backup(let question): return try transfer { place throws(CLIError) in try BackupCommand.run(question, place) }
        case .restore(let question):
            return try transfer { place throws(CLIError) in try RestoreCommand(question, place, only: database).run() }
        case .verify(let command): return try command.run(printsJSON: printsJSON, printer)
        case .archive(let options): return try ArchiveCommand(options, of: place(), printer: printer).run()
        case .standby(let options):
            let standby: RingPlace = try place()
            let source: RingPlace = try options.source(like: client, passwordFile, timeout)
            return try StandbyCommand(options, at: standby, from: source, printer: printer).run()
        case .promote(let options):
            let source: RingPlace? = options.servers.isEmpty ? nil : try options.source(like: client, passwordFile, timeout)
            return try PromoteCommand(at: place(), from: source, forces: options.forces).run(printsJSON: printsJSON, printer)
        case .export(let options) where options.target != nil:
            return try LiveExport.run(options, place(), only: database, printer: printer)
        case .setUp(let options): return InitCommand(options: options, printsJSON: printsJSON, printer: printer).run()
        case .import(let options): return try run(options)
        case .export(let options):
            return try transfer { place throws(CLIError) in try ExportCommand.run(options, place, only: database) }
        case .redis(let words): return try run(words)
        case .setAll(let items): return try ask(.batch(items), items[0].key)
        case .write(let key, let write): return try ask(.write(write), key, showsOld: write.answersOld)
        }
    }

    /// Each leader counts its own keys, so the table is complete only while every slot has one.
    private func showDatabases(_ ring: RingInspector) throws(CLIError) -> ExitCode {
        let status: TorcStatus = try ring.status(waitingAtMost: .seconds(2), for: \.isEverySlotLed)
        for line in printsJSON ? [status.json] : UsageTable.lines(of: status) { printer.line(line) }
        guard status.isEverySlotLed else {
            throw CLIError(message: "some slots have no leader, and their keys are missing above", code: .unavailable)
        }
        return .ok
    }

    /// An operation that has no format of its own prints the node's answer.
    private func run(_ operation: AdminOperation) throws(TorcError) -> ExitCode {
        let request: JSONRequest = JSONRequest(operation)
        return switch operation {
        case .plan: try tell(request, PlanTable.lines)
        case .settings(.all): try tell(request, RingLines.all)
        case .settings(.replicas): try tell(request, RingLines.replicas)
        case .settings(.pins): try tell(request, RingLines.pins)
        case .change(let change): try tell(request) { RingLines.lines(of: change, $0) }
        case .history: try tell(request, RingLines.history)
        case .query: try tell(request, RingLines.past)
        case .leave(let node, isCancelled: false):
            try LeaveCommand(client: client, printsJSON: printsJSON, printer: printer).run(node)
        default: try administer(request)
        }
    }

    private func ask(
        _ operation: Operation, _ key: [UInt8], showsVersion: Bool = false, showsOld: Bool = false
    ) throws(TorcError) -> ExitCode {
        let request = JSONRequest(kind: .operation(operation), key: key, consistency: consistency)
        let answer = try client.awaitAnswer(to: request)
        guard !printsJSON else {
            printer.line(answer.text)
            return Executor.code(of: answer)
        }
        if answer.response.isSuccess {
            let line =
                showsOld
                ? Executor.old(answer.response) : Executor.result(answer.response, of: operation, showsVersion: showsVersion)
            printer.line(line)
        } else if let error = answer.error, error.denial != nil {
            printer.error(error.advised)
        } else {
            printer.error(Executor.complaint(answer.response))
        }
        return Executor.code(of: answer)
    }

    private func run(_ words: RESPCommand) throws(TorcError) -> ExitCode {
        let answer = try client.awaitAnswer(to: words, consistency: consistency)
        if printsJSON { printer.line(answer.text) }
        if printsJSON, let error = answer.error { return ExitCode(error) }
        let reply = try TorcReply(answer)
        guard reply != .null else {
            if !printsJSON { printer.error("nothing is there") }
            return .keyNotFound
        }
        guard !printsJSON else { return .ok }
        for line in ReplyLines.lines(of: reply, to: String(word: words[0]).uppercased()) { printer.line(line) }
        return .ok
    }

    private static func result(_ response: JSONResponse, of operation: Operation, showsVersion: Bool) -> [UInt8] {
        if case .batch = operation { return Array("OK".utf8) }
        if let length = response.length { return Array(String(length).utf8) }
        guard let value = response.value else { return Array("OK".utf8) }
        return showsVersion ? Array("\(response.version ?? "?") ".utf8) + value : value
    }

    private static func old(_ response: JSONResponse) -> [UInt8] {
        if let old = response.old { return old }
        return Array((response.oldVersion.map { "version \($0) was there" } ?? "nothing was there").utf8)
    }

    private static func complaint(_ response: JSONResponse) -> String {
        if let type = response.holds {
            return response.isConflict
                ? "conflict: a \(type) is there" : "\(response.error ?? ""): \(RedisManual.reader(of: type)) shows it"
        }
        guard response.isConflict else { return response.error ?? "an error without a word" }
        guard let version = response.version else { return "conflict: there is no value" }
        guard let value = response.value else { return "conflict: version \(version) was there" }
        let text = String(decoding: VisibleText.lines(value), as: UTF8.self)
        return "conflict: version \(version) is there: \(text)"
    }

    private static func code(of answer: Answer) -> ExitCode {
        if answer.isNotFound || answer.isConflict { return .keyNotFound }
        return answer.error.map(ExitCode.init) ?? .ok
    }

    /// Asks a node, and prints what it says: as it came, or in lines for people.
    private func tell<Told: RingAnswer>(_ request: JSONRequest, _ lines: (Told) -> [String]) throws(TorcError) -> ExitCode {
        let told = try client.awaitAnswer(to: request).told(Told.self)
        for line in printsJSON ? [told.json] : lines(told) { printer.line(line) }
        return .ok
    }

    private func administer(_ request: JSONRequest) throws(TorcError) -> ExitCode {
        let answer = try client.awaitAnswer(to: request)
        if printsJSON { printer.line(answer.text) }
        if let error = answer.error {
            if !printsJSON { printer.error(error.advised) }
            return ExitCode(error)
        }
        if !printsJSON { printer.line(answer.response.value ?? []) }
        return .ok
    }

    private func run(_ options: ImportOptions) throws(CLIError) -> ExitCode {
        guard database == nil else { throw .refused("IMPORT takes -map FROM:TO instead of -database") }
        return try ImportCommand.run(options, place(), printer: printer, printsJSON: printsJSON)
    }

    private func place() throws(CLIError) -> RingPlace {
        try RingPlace(client: client, passwordFile: passwordFile, servers: servers, timeout: timeout)
    }

    /// Between the ring and a file.
    private func transfer(_ run: (RingPlace) throws(CLIError) -> TransferReport) throws(CLIError) -> ExitCode {
        let report = try run(place())
        // Standard output may be the backup.
        if report.isOnOutput {
            printer.error(report.text)
        } else {
            printer.line(printsJSON ? report.json : Array(report.text.utf8))
        }
        return .ok
    }
}
