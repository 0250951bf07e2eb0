import TorcBase
import TorcClient
import TorcModel
import TorcProtocol

/// Carries out commands and prints what comes of them.
struct Executor {
    let client: TorcClient
    /// That the user named.
    let servers: [NodeAddress]
    let timeout: Duration
    let consistency: Consistency
    /// Nil: the user named none.
    let database: Database?
    let printsJSON: Bool
    var printer: Printer

    /// - Returns: nil when the command is to end.
    func run(_ words: [[UInt8]]) -> ExitCode? {
        do throws(UsageError) {
            return run(try Command(words: words))
        } catch {
            printer.error(error.message)
            return .usage
        }
    }

    private func run(_ command: Command) -> ExitCode? {
        switch command {
        case .exit: return nil
        case .help(let topic):
            printer.line(topic.flatMap(Command.manual(of:)) ?? Command.manual)
            return .ok
        case .status(let question): return inspect(StatusCommand(question: question).run)
        case .doctor(let command): return inspect(command.run)
        case .support(let command): return inspect(command.run)
        case .restart(let command): return inspect(command.run)
        case .get(let key, let showsVersion): return ask(.get, key, showsVersion: showsVersion)
        case .admin(let operation): return run(operation)
        case .databases: return tell(JSONRequest(kind: .status)) { UsageTable.lines(of: $0) }
        case .watch: return WatchCommand(client: client, printsJSON: printsJSON, printer: printer).run()
        case .secret(let question):
            return SecretCommand(client: client, servers: servers, printsJSON: printsJSON, printer: printer).run(question)
        case .backup(let question): return transfer { place throws(BackupError) in try BackupCommand.run(question, place) }
        case .restore(let question):
            return transfer { place throws(BackupError) in try RestoreCommand(question, place, only: database).run() }
        case .setUp(let options): return InitCommand(options: options, printsJSON: printsJSON, printer: printer).run()
        case .import(let options): return run(options)
        case .export(let options):
            return transfer { place throws(BackupError) in try ExportCommand.run(options, place, only: database) }
        case .redis(let words): return run(words)
        case .setAll(let items): return ask(.batch(items), items[0].key)
        case .write(let key, let write): return ask(.write(write), key, showsOld: write.answersOld)
        }
    }

    /// An operation that has no format of its own prints the node's answer.
    private func run(_ operation: AdminOperation) -> ExitCode {
        let request: JSONRequest = JSONRequest(operation)
        return switch operation {
        case .plan: tell(request, PlanTable.lines)
        case .settings(.all): tell(request, RingLines.all)
        case .settings(.replicas): tell(request, RingLines.replicas)
        case .settings(.pins): tell(request, RingLines.pins)
        case .change(let change): tell(request) { RingLines.lines(of: change, $0) }
        case .history: tell(request, RingLines.history)
        case .query: tell(request, RingLines.past)
        case .leave(let node, isCancelled: false):
            LeaveCommand(client: client, printsJSON: printsJSON, printer: printer).run(node)
        default: administer(request)
        }
    }

    private func ask(
        _ operation: Operation, _ key: [UInt8], showsVersion: Bool = false, showsOld: Bool = false
    ) -> ExitCode {
        let request = JSONRequest(kind: .operation(operation), key: key, consistency: consistency)
        do throws(TorcError) {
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
        } catch {
            return report(error)
        }
    }

    private func run(_ words: RESPCommand) -> ExitCode {
        do throws(TorcError) {
            let answer = try client.awaitAnswer(to: words, consistency: consistency)
            if printsJSON { printer.line(answer.text) }
            if printsJSON, let error = answer.error { return Executor.code(of: error) }
            let reply = try TorcReply(answer)
            guard reply != .null else {
                if !printsJSON { printer.error("nothing is there") }
                return .keyNotFound
            }
            guard !printsJSON else { return .ok }
            for line in ReplyLines.lines(of: reply, to: Command.text(words[0]).uppercased()) { printer.line(line) }
            return .ok
        } catch {
            return report(error)
        }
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
        return answer.error.map(code) ?? .ok
    }

    /// Asks a node, and prints what it says: as it came, or in lines for people.
    private func tell<Told: RingAnswer>(_ request: JSONRequest, _ lines: (Told) -> [String]) -> ExitCode {
        do throws(TorcError) {
            let told = try client.awaitAnswer(to: request).told(Told.self)
            for line in printsJSON ? [told.json] : lines(told) { printer.line(line) }
            return .ok
        } catch {
            return report(error)
        }
    }

    private func administer(_ request: JSONRequest) -> ExitCode {
        do throws(TorcError) {
            let answer = try client.awaitAnswer(to: request)
            if printsJSON { printer.line(answer.text) }
            if let error = answer.error {
                if !printsJSON { printer.error(error.advised) }
                return Executor.code(of: error)
            }
            if !printsJSON { printer.line(answer.response.value ?? []) }
            return .ok
        } catch {
            return report(error)
        }
    }

    private func run(_ options: ImportOptions) -> ExitCode {
        do throws(BackupError) {
            guard database == nil else { throw .refused("IMPORT takes -map FROM:TO instead of -database") }
            let place: RingPlace = try RingPlace(client: client, servers: servers, timeout: timeout)
            return try ImportCommand.run(options, place, printer: printer, printsJSON: printsJSON)
        } catch {
            printer.error(error.message)
            return error.code
        }
    }

    private func inspect(_ run: (RingInspector, _ printsJSON: Bool, Printer) throws(CommandFailure) -> ExitCode) -> ExitCode {
        do { return try run(RingInspector(client: client), printsJSON, printer) } catch {
            printer.error(error.message)
            return error.code
        }
    }

    /// Between the ring and a file.
    private func transfer(_ run: (RingPlace) throws(BackupError) -> TransferReport) -> ExitCode {
        do throws(BackupError) {
            let report = try run(try RingPlace(client: client, servers: servers, timeout: timeout))
            // Standard output may be the backup.
            if report.isOnOutput {
                printer.error(report.text)
            } else {
                printer.line(printsJSON ? report.json : Array(report.text.utf8))
            }
            return .ok
        } catch {
            printer.error(error.message)
            return error.code
        }
    }

    private func report(_ error: TorcError) -> ExitCode {
        printer.error(error.advised)
        return Executor.code(of: error)
    }

    static func code(of error: TorcError) -> ExitCode {
        switch error.code {
        case .invalidRequest, .refused: .usage
        case .busy, .unavailable, .outcomeUnknown, .closed: .unavailable
        }
    }
}
