import TorcModel
import TorcProcedures
import TorcProtocol
import TorcRedis
import TorcRequests
import TorcWire

/// FUNCTION, for clients of any protocol.
extension RedisNode {
    /// Calls `take` once, possibly at once, with the outcome and the version of the write, if there was one.
    func run(function command: RESPCommand, _ version: RESPVersion, _ take: @escaping (Outcome, Version?) -> Void) {
        func reply(_ written: Version? = nil, _ write: (inout RESPWriter) -> Void) {
            var writer: RESPWriter = RESPWriter(version)
            write(&writer)
            take(Outcome(reply: writer.output.whole), written)
        }
        func read(_ write: @escaping (FunctionSet, inout RESPWriter) -> Void) {
            functions.read(orElse: { take($0, nil) }) { set in reply { write(set, &$0) } }
        }
        func change(
            isWhole: Bool = false, loading loaded: [FunctionLibrary] = [], name: [UInt8]? = nil,
            _ change: @escaping FunctionStore.Change
        ) {
            functions.change(isWhole: isWhole, loading: loaded, change, orElse: { take($0, nil) }) { written in
                reply(written) { if let name { $0.bulk(name) } else { $0.ok() } }
            }
        }
        do throws(RedisFault) {
            switch try FunctionCommand(command) {
            case .load(let text, let replaces):
                let library: FunctionLibrary = try functions.latest.library(of: text, runner)
                change(loading: [library], name: library.name) { set throws(RedisFault) in
                    try set.adding([library], replaces: replaces, quote: "'")
                }
            case .restore(let payload, let policy):
                let libraries: [FunctionLibrary] = try functions.latest.libraries(in: payload, runner)
                change(isWhole: policy == .flush, loading: libraries) { set throws(RedisFault) in
                    try set.adding(libraries, replaces: policy == .replace)
                }
            case .delete(let name): change { set throws(RedisFault) in try set.removing(name) }
            case .flush: change(isWhole: true) { $0 }
            case .list(let pattern, let withCode): read { $0.writeList(matching: pattern, withCode: withCode, to: &$1) }
            case .dump: read { $1.bulk($0.payload) }
            case .stats:
                peers.ask(CommandQuestion(command, version)) { [self] rows in
                    let longest: ReplyRow? = (rows + runningFunctions(version)).max { $0[0] < $1[0] }
                    read { $0.writeStats(running: longest?.bytes, to: &$1) }
                }
            case .kill: killScriptsInRing { take($0, nil) }
            }
        } catch {
            take(error.outcome, nil)
        }
    }

    /// Gives the libraries new variables at all nodes. Calls `goOn` once, possibly at once.
    func resetVariables(of libraries: [FunctionLibrary], then goOn: @escaping () -> Void) {
        guard !libraries.isEmpty else { return goOn() }
        runner.libraries.reset(libraries.map(\.sha))
        peers.ask(CommandQuestion(RESPCommand([Array("function".utf8), Array("load".utf8)] + libraries.map(\.sha)))) { _ in goOn()
        }
    }

    /// FUNCTION as another node passes it on. LOAD has the SHA-1s of the libraries.
    func functionRows(for question: CommandQuestion) -> [ReplyRow] {
        let command: RESPCommand = question.command
        guard command.count > 2, command.slice(1).means("load") else { return runningFunctions(question.version) }
        runner.libraries.reset((2..<command.count).map { command[$0] })
        return []
    }

    /// A row for each function that runs long at this node: its milliseconds, and its `running_script` for FUNCTION STATS.
    private func runningFunctions(_ version: RESPVersion) -> [ReplyRow] {
        (ring?.runningScripts ?? []).compactMap { procedure, time in
            let calls: [RESPCommand] = procedure.commands.filter { $0.slice(0).means("fcall") || $0.slice(0).means("fcall_ro") }
            guard let call = calls.first, call.count > 1 else { return nil }
            let milliseconds: Int64 = Int64(time / .milliseconds(1))
            var writer: RESPWriter = RESPWriter(version)
            writer.map(3)
            writer.bulk("name")
            writer.bulk(call[1])
            writer.bulk("command")
            writer.array(call.count)
            for index in 0..<call.count { writer.bulk(call[index]) }
            writer.bulk("duration_ms")
            writer.integer(milliseconds)
            return ReplyRow([milliseconds], bytes: writer.output.whole)
        }
    }
}
