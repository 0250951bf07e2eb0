import TorcBase
import TorcClient
import TorcConsole
import TorcModel
import TorcProcedures
import TorcRDB
import TorcRedis
import TorcRingAccess
import TorcSnapshot

/// Finds out whether the ring will take a snapshot. It changes nothing.
///
/// Permissions are tested with invalid commands: a node checks the ACL first, so the error shows whether a valid one would run.
struct Preflight {
    private let ring: RingServer
    private let survey: Survey
    /// The ring's database for each of the source's.
    private var targets: [Int: Int] = [:]
    private var keyProbes: [(key: KeyName, request: RedisRequest)] = []

    init(_ ring: RingServer, _ survey: Survey, _ databases: DatabaseMap) throws(CLIError) {
        (self.ring, self.survey) = (ring, survey)
        var databases: DatabaseMap = databases
        for source in survey.keyCounts.keys.sorted() { targets[source] = try databases.use(source).target }
    }

    /// - Parameter replaced: libraries that an earlier snapshot of this import has loaded.
    func checkLibraries(replacing replaced: [[UInt8]]) throws(CLIError) {
        guard !survey.libraries.isEmpty else { return }
        let runner: CommandRunner = CommandRunner()
        var functions: FunctionSet = FunctionSet()
        for text in ((try? ring.libraries()) ?? []).filter({ !replaced.contains($0) }) + survey.libraries {
            do throws(RedisFault) {
                functions = try functions.adding([functions.library(of: text, runner)], replaces: true)
            } catch {
                throw Self.refusal("the library \(KeyName.shown(Array(text.prefix { $0 != 0x0A })))", error.message.text)
            }
        }
    }

    /// The memory limits that the imported keys alone exceed.
    func exceededLimits(of settings: TorcSettings) -> [(text: String, evicts: Bool)] {
        settings.limitsExceeded(by: targets.map { source, target in (target, survey.liveBytes[source] ?? 0) })
    }

    /// Checks that all slots of the databases answer, and that the ring's user may run each command of an import with `-flush`.
    /// - Returns: false if the user may write only some keys, so that each has to be probed.
    func checkCommands() throws(CLIError) -> Bool {
        if !survey.libraries.isEmpty { try Self.require(RedisRequest("FUNCTION LOAD", []), on: ring) }
        let overlongKey: [UInt8] = [UInt8](repeating: UInt8(ascii: "?"), count: Limits.keyBytesMax + 1)
        var allowsAllKeys: Bool = true
        for (source, target) in targets {
            // This throws if a slot stays unavailable. A user who may not count keys can still import.
            _ = try ring.exchange([RedisRequest("DBSIZE")], in: target)
            try Self.require(RedisRequest("FLUSHDB probe"), on: ring, in: target)
            for name in survey.commands[source]?.sorted() ?? [] {
                let arity: Int = abs(CommandTable.find(word(name)[...])?.arity ?? 2)
                let probe: RedisRequest = RedisRequest(
                    words: [word(name), overlongKey] + Array(repeating: word(0), count: arity - 2))
                guard let text = try Self.denial(of: probe, on: ring, in: target) else { continue }
                guard !text.hasSuffix("command") else { throw Self.refusal("the import", text) }
                allowsAllKeys = false
            }
        }
        return allowsAllKeys
    }

    mutating func probe(_ key: RDBKey) throws(CLIError) {
        guard key.obstacle == nil, case .value(let value) = key.content else { return }
        if keyProbes.last?.key.database != key.database || keyProbes.count >= KeyLoader.batchCountMax { try sendProbes() }
        keyProbes.append((key.keyName, RedisRequest(value.strings == nil ? "SET" : "RESTORE", key.name, word(0), word("probe"))))
    }

    mutating func sendProbes() throws(CLIError) {
        let probes: [(key: KeyName, request: RedisRequest)] = exchange(&keyProbes, with: [])
        guard let target = probes.first.flatMap({ targets[$0.key.database] }) else { return }
        for (probe, reply) in zip(probes, try ring.exchange(probes.map(\.request), in: target)) {
            if let text = reply.errorText, text.hasPrefix("NOPERM") { throw Self.refusal("\(probe.key)", text) }
        }
    }

    /// Checks the permissions for `-settings` and `-users`.
    static func checkAdministration(_ options: ImportOptions, on ring: RingServer) throws(CLIError) {
        if options.importsSettings { try require(RedisRequest("CONFIG SET probe 0"), on: ring) }
        if options.importsUsers { try require(RedisRequest("ACL SETUSER", word("invalid name")), on: ring) }
    }

    private static func require(_ probe: RedisRequest, on ring: RingServer, in database: Int = 0) throws(CLIError) {
        if let text = try denial(of: probe, on: ring, in: database) { throw refusal("the import", text) }
    }

    private static func denial(of probe: RedisRequest, on ring: RingServer, in database: Int) throws(CLIError) -> String? {
        try ring.exchange([probe], in: database).first?.errorText.flatMap { $0.hasPrefix("NOPERM") ? $0 : nil }
    }

    private static func refusal(_ subject: String, _ reason: String) -> CLIError {
        .refused("the ring would refuse \(subject), so nothing was changed: \(reason)")
    }
}
