import TorcCommands
import TorcConsole
import TorcProcedures
import TorcRDB
import TorcRedis
import TorcRequests
import TorcSnapshot

/// What Redis has after loading an AOF. The commands are replayed in this process, so the ring gets only finished keys, and an AOF
/// can be checked, verified and written again after a failure like any other snapshot.
final class AOFSnapshot: Snapshot {
    /// These change nothing that Torc keeps.
    private static let ignored: Set<String> = [
        "ping", "publish", "spublish", "script", "multi", "exec", "xcfgset", "xidmprecord",
    ]
    /// Commands that Torc lacks, and that are known to write only the key that they name first. What any other would do is unknown.
    private static let firstKeyWriters: Set<String> = [
        "vadd", "vrem", "vsetattr", "xnack", "arset", "armset", "ardel", "ardelrange", "arinsert", "arring", "arseek",
    ]
    /// The same for all commands of these modules, except JSON.MSET and the rules of time series.
    private static let firstKeyModules: [String] = ["json.", "bf.", "cf.", "cms.", "topk.", "tdigest.", "ts."]
    private static let otherKeyWriters: Set<String> = ["json.mset", "ts.madd", "ts.createrule", "ts.deleterule"]
    private static let advice: String = "run BGREWRITEAOF or SAVE on Redis, and import the result"

    private let keyspace: ReplayKeyspace
    private let runner: CommandRunner = CommandRunner()
    private var functions: FunctionSet = FunctionSet()
    private var modules: [String] = []
    private var database: Int = 0

    /// - Parameter base: the RDB data with which the first file starts.
    init(_ files: [MappedFile], base: FileSnapshot?, report: (String) -> Void) throws(CLIError) {
        keyspace = ReplayKeyspace(base: base)
        try base?.forEachWithOffset { record, offset throws(CLIError) in
            switch record {
            case .key(let key): keyspace.index(key.keyName, at: offset)
            case .moduleData(let name): modules.append(name)
            case .library(let text): try replay([word("FUNCTION"), word("LOAD"), text], of: files[0], at: offset)
            }
        }
        for file in files {
            let end: Int = try replay(file, from: file === files.first ? base?.length ?? 0 : 0)
            guard end < file.bytes.count else { continue }
            guard file === files.last else {
                throw .refused("\(file.name) ends too early, and is not the AOF's last file: copy the whole folder again")
            }
            let size: String = Amount.count(file.bytes.count - end, "byte")
            report("\(file.name) ends with an incomplete command or transaction (\(size)), which Redis leaves out too")
        }
    }

    func forEach(_ take: (RDBRecord, Double) throws(CLIError) -> Void) throws(CLIError) {
        for library in functions.libraries { try take(.library(library.text), 0) }
        for name in modules { try take(.moduleData(name), 0) }
        var (done, all): (Double, Double) = (0, Double(keyspace.keyCount))
        try keyspace.forEach { key throws(CLIError) in
            done += 1
            all = max(all, done)
            try take(.key(key), done / all)
        }
    }

    /// - Returns: where its last complete command or transaction ends.
    private func replay(_ file: MappedFile, from start: Int) throws(CLIError) -> Int {
        var (reader, released, progress): (AOFReader, Int, ProgressLine) = (
            AOFReader(file, from: start), 0, ProgressLine("replaying")
        )
        defer { progress.end() }
        database = 0
        while let commands = try reader.next() {
            for command in commands { try replay(command, of: file, at: reader.offset) }
            guard reader.offset - released > MappedFile.windowBytes else { continue }
            released = reader.offset
            file.release(through: released)
            progress.show(Double(released) / Double(file.bytes.count), bytes: UInt64(released))
        }
        return reader.offset
    }

    private func replay(_ arguments: [[UInt8]], of file: MappedFile, at offset: Int) throws(CLIError) {
        do throws(RedisFault) { try apply(LoggedCommand(arguments)) } catch {
            let name: String = KeyName.shown(arguments[0])
            throw .refused("\(file.name): \(name) at byte \(offset) cannot be replayed: \(error.message.text)")
        }
    }

    private func apply(_ command: LoggedCommand) throws(RedisFault) {
        let arguments: [[UInt8]] = command.arguments
        func key(_ index: Int) -> KeyName { KeyName(database, arguments[index]) }
        guard !Self.ignored.contains(command.name), !command.isDuplicate else { return }
        guard let info = CommandTable.find(arguments[0][...]) else {
            guard arguments.count > 1, Self.writesOnlyFirstKey(command.name) else {
                throw RedisFault("ERR Torc does not have it; \(Self.advice)")
            }
            return keyspace.markUnsupported(key(1), "the command \(KeyName.shown(arguments[0]))")
        }
        guard info.accepts(count: arguments.count) else { throw .arity(command.name) }
        if info.isContainer { _ = try info.checkedPlace(of: RESPCommand(arguments)) }
        switch command.name {
        case "select": database = try command.database(at: 1)
        case "flushdb": keyspace.flush { $0 == database }
        case "flushall": keyspace.flush { _ in true }
        case "swapdb": keyspace.swap(try command.database(at: 1), try command.database(at: 2))
        case "del", "unlink": for index in 1..<arguments.count { keyspace.remove(key(index)) }
        case "rename", "renamenx": keyspace.move(key(1), to: key(2), replaces: command.name == "rename")
        case "move": keyspace.move(key(1), to: KeyName(try command.database(at: 2), arguments[1]), replaces: false)
        case "copy":
            let target: Int =
                if let option = command.index(of: "db", from: 3) { try command.database(at: option + 1) } else { database }
            keyspace.copy(key(1), to: KeyName(target, arguments[2]), replaces: command.index(of: "replace", from: 3) != nil)
        case "function": try change(FunctionCommand(RESPCommand(arguments)))
        default:
            guard let handler = Handlers.all[info.name] else { throw RedisFault("ERR it is no command on keys; \(Self.advice)") }
            guard let obstacle = keyspace.run(command, handler, in: database) else { return }
            for name in info.writtenKeys(of: RESPCommand(arguments)) {
                keyspace.markUnsupported(KeyName(database, name), obstacle)
            }
        }
    }

    private static func writesOnlyFirstKey(_ name: String) -> Bool {
        firstKeyWriters.contains(name) || firstKeyModules.contains(where: name.hasPrefix) && !otherKeyWriters.contains(name)
    }

    private func change(_ command: FunctionCommand) throws(RedisFault) {
        switch command {
        case .load(let text, _): functions = try functions.adding([functions.library(of: text, runner)], replaces: true)
        case .restore(let payload, let policy):
            let kept: FunctionSet = policy == .flush ? FunctionSet() : functions
            functions = try kept.adding(functions.libraries(in: payload, runner), replaces: true)
        case .delete(let name): functions = (try? functions.removing(name)) ?? functions
        case .flush: functions = FunctionSet()
        case .list, .dump, .stats, .kill: break
        }
    }
}
