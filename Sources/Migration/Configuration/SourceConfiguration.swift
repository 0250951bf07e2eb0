import TorcBackups
import TorcConsole
import TorcProtocol
import TorcRedis
import TorcRingAccess
import TorcSnapshot

/// The users and settings of the Redis that is imported, as it spells them.
struct SourceConfiguration {
    /// The rules that make each user out of a new one, by name.
    var users: [[UInt8]: [[UInt8]]] = [:]
    var settings: [String: String] = [:]
    /// Why that part could not be read, and what to do.
    private(set) var usersProblem: String?
    private(set) var settingsProblem: String?
    var notes: [String] = []

    init() {}

    /// A file takes the place of what the server would say.
    init(_ options: ImportOptions, server: (any RedisServer)?) throws(CLIError) {
        if let path = options.configFile {
            self = try RedisConfigFile.read(SourcePath(path), aclFile: options.aclFile.map(SourcePath.init))
            return
        }
        if let server {
            try readSettings(of: server)
            if options.aclFile == nil { try readUsers(of: server) }
        } else {
            settingsProblem = "name its redis.conf with -source-config"
            if options.aclFile == nil { usersProblem = settingsProblem }
        }
        if let path = options.aclFile { try readUsers(in: SourcePath(path)) }
    }

    mutating func readUsers(in aclFile: SourcePath) throws(CLIError) {
        for line in try TextLine.all(in: aclFile) { try addUser(line.literalArguments, from: line) }
    }

    mutating func addUser(_ arguments: [[UInt8]], from line: TextLine) throws(CLIError) {
        guard arguments.count >= 2, arguments[0][...].means("user") else { throw line.failure("expected: user NAME RULE…") }
        guard users.updateValue(Array(arguments[2...]), forKey: arguments[1]) == nil else {
            throw line.failure("the user \(KeyName.shown(arguments[1])) is defined twice; keep one line")
        }
    }

    /// `requirepass`. A definition of the default user overrides it.
    mutating func requirePassword(_ password: [UInt8]) {
        guard !password.isEmpty, users[User.defaultName] == nil else { return }
        users[User.defaultName] = [word("on"), word(">") + password, word("~*"), word("&*"), word("+@all")]
    }

    private mutating func readSettings(of server: any RedisServer) throws(CLIError) {
        // Before Redis 7, CONFIG GET takes only one pattern.
        let reply: RedisReply = try server.exchange([RedisRequest("CONFIG GET *")], in: 0).first ?? .null
        let texts: [String] = reply.items.map { $0.text ?? "" }
        for index in stride(from: 1, to: texts.count, by: 2) { settings[texts[index - 1]] = texts[index] }
        guard texts.isEmpty else { return }
        settingsProblem = "allow +config|get there, or name its redis.conf with -source-config"
        let memory: [String: String] = try server.ask(RedisRequest("INFO memory")).infoFields
        settings["maxmemory"] = memory["maxmemory"]
        settings["maxmemory-policy"] = memory["maxmemory_policy"]
    }

    private mutating func readUsers(of server: any RedisServer) throws(CLIError) {
        let version: String = try server.ask(RedisRequest("INFO server")).infoFields["redis_version"] ?? ""
        if Int(version.prefix { $0 != "." }) ?? .max < 6, settingsProblem == nil {
            return requirePassword(word(settings["requirepass"] ?? ""))
        }
        // Redis 6.0 has no rules for channels. Later releases list them all.
        settings["acl-pubsub-default"] = version.hasPrefix("6.0.") ? "allchannels" : nil
        for line in try server.exchange([RedisRequest("ACL LIST")], in: 0).first?.items ?? [] {
            if let user = line.bytes.flatMap(SavedUser.init(line:)) { users[user.name] = user.rules }
        }
        if users.isEmpty { usersProblem = "allow +acl|list there, or name a file with -source-config or -source-acl" }
    }
}
