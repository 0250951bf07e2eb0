import TorcBase
import TorcCluster
import TorcModel
import TorcProtocol
import TorcRedis
import TorcWire

/// CONFIG: settings under Redis's names where it has them, and Torc's own.
extension RedisNode {
    /// Settings that each node keeps in memory. A change goes to the other nodes too.
    private static let forwardedSettings: Set<String> = [
        "slowlog-log-slower-than", "slowlog-max-len", "latency-monitor-threshold", "acllog-max-len", "tracking-table-max-keys",
    ]

    /// Settings of Redis that libraries and tools read, with the values that describe Torc.
    private static let fixedSettings: [(name: String, value: String)] = [
        ("latency-tracking", "no"), ("enable-module-command", "no"), ("cluster-require-full-coverage", "no"),
        ("activedefrag", "no"), ("daemonize", "no"), ("io-threads", "1"), ("replicaof", ""), ("slaveof", ""), ("aclfile", ""),
        ("replica-read-only", "yes"), ("slave-read-only", "yes"),
    ]

    private var parameters: [(name: String, value: String)] {
        var parameters = ring?.parameters ?? []
        parameters.append(("cluster-redirect", redirects ? "yes" : "no"))
        parameters.append(("cluster-enabled", redirects ? "yes" : "no"))
        parameters.append(("maxclients", "\(clients?.clientsMax ?? 0)"))
        parameters.append(("proto-max-bulk-len", "\(Limits.valueBytesMax)"))
        parameters += [
            ("slowlog-log-slower-than", "\(diagnosis.slowLog.threshold)"), ("slowlog-max-len", "\(diagnosis.slowLog.length)"),
            ("latency-monitor-threshold", "\(diagnosis.latencyThreshold)"),
            ("client-output-buffer-limit", "normal 0 0 0 slave 0 0 0 pubsub \(clients?.limits.subscriberBytesMax ?? 0) 0 0"),
            ("databases", "\(Database.count)"), ("save", ""),
            ("requirepass", ""), ("acllog-max-len", "\(clients?.access.log.length ?? 0)"),
            ("acl-pubsub-default", "resetchannels"), ("tracking-table-max-keys", "\(tracking.keysMax)"),
            ("enable-debug-command", allowsDebug ? "yes" : "no"),
        ]
        parameters += Self.fixedSettings
        return parameters.sorted { $0.name < $1.name }
    }

    func takeConfig(_ command: RESPCommand, _ writer: inout RESPWriter) throws(RedisFault) -> Taken {
        let name = command.slice(1).text.lowercased()
        switch (name, command.count) {
        case ("get", 3...):
            let found = parameters.compactMap { parameter in
                shownName(of: parameter.name, in: command).map { ($0, parameter.value) }
            }
            writer.map(found.count)
            for (name, value) in found {
                writer.bulk(name)
                writer.bulk(value)
            }
        case ("set", 4...): return try set(command, &writer)
        case ("resetstat", 2):
            resetCounters()
            // `evicted_keys` is the ring's sum.
            if answersForRing { peers.ask(CommandQuestion(command)) }
            writer.ok()
        case ("rewrite", 2): throw RedisFault("ERR The server is running without a config file")
        case ("get", _), ("set", _), ("resetstat", _), ("rewrite", _): throw .arity("config|\(name)")
        default: throw .unknownSubcommand(command.slice(1), of: "CONFIG")
        }
        return .answered
    }

    /// As it was asked for, where that was no pattern; nil: it was not.
    private func shownName(of name: String, in command: RESPCommand) -> String? {
        for index in 2..<command.count {
            let pattern = command.slice(index)
            guard Glob.matches(Array(pattern.text.lowercased().utf8), Array(name.utf8)) else { continue }
            return pattern.contains { [UInt8(ascii: "*"), UInt8(ascii: "?"), UInt8(ascii: "[")].contains($0) }
                ? name : pattern.text
        }
        return nil
    }

    /// All of it or nothing: what is this node's own is changed once the ring has taken what it shares.
    private func set(_ command: RESPCommand, _ writer: inout RESPWriter) throws(RedisFault) -> Taken {
        guard command.count % 2 == 0 else { throw .syntax }
        var names: Set<String> = []
        var changes: [() -> Void] = []
        var wishes: [(name: String, change: SettingsChange)] = []
        var passwordRule: [UInt8]?
        var forPeers: [[UInt8]] = []
        for index in stride(from: 2, to: command.count, by: 2) {
            let (name, value) = (command.slice(index).text.lowercased(), command.slice(index + 1))
            // A database's parameters are listed only once they are set.
            let unlisted: String? = Parameter.Key(name) == nil ? nil : Parameter.resetWord
            guard let present = parameters.first(where: { $0.name == name })?.value ?? unlisted else {
                throw RedisFault("ERR Unknown option or number of arguments for CONFIG SET - '", command.slice(index), "'")
            }
            guard names.insert(name).inserted else { throw .setting(name, "duplicate parameter") }
            if name == "requirepass" {
                passwordRule = value.isEmpty ? Array("nopass".utf8) : [UInt8(ascii: ">")] + value
                continue
            }
            if Self.forwardedSettings.contains(name), answersForRing { forPeers += [command[index], command[index + 1]] }
            // Many clients set what they rely on.
            if present.utf8.elementsEqual(value) { continue }
            guard let wish = try sharedChange(of: name, to: value) else {
                changes.append(try change(of: name, to: value))
                continue
            }
            if case .keyEvents(let classes) = wish, classes.text == present { continue }
            wishes.append((name, wish))
        }
        let shared: (name: String, change: SettingsChange)? = wishes.first.map {
            ($0.name, SettingsChange(all: wishes.map(\.change)))
        }
        if !forPeers.isEmpty {
            let question: CommandQuestion = CommandQuestion(RESPCommand([command[0], command[1]] + forPeers))
            if passwordRule == nil, shared == nil {
                var unheard: RESPWriter = RESPWriter(.two)
                carryOut(changes, &unheard)
                return .ring(RingQuery(question: question, hasEffect: true) { $1.ok() })
            }
            changes.append { self.peers.ask(question) }
        }
        if let passwordRule {
            if let shared { throw .setting("requirepass", "set it apart from \(shared.name)") }
            return .job(
                UsersJob(setting: User.defaultName, [Array("resetpass".utf8), passwordRule]) { self.carryOut(changes, &$0) })
        }
        if let shared { return .job(job(for: shared.change, named: shared.name, before: changes)) }
        carryOut(changes, &writer)
        return .answered
    }

    /// Nil if `name` is no setting of the ring.
    private func sharedChange(of name: String, to value: ArraySlice<UInt8>) throws(RedisFault) -> SettingsChange? {
        switch name {
        case KeyEventClasses.settingName:
            guard let classes = KeyEventClasses(letters: value) else {
                throw .setting(name, "Invalid event class character. Use 'Ag$lshzxeKEtmdn'.")
            }
            return .keyEvents(classes)
        case RingSettings.readLeasesName:
            guard value.means("yes") || value.means("no") else { throw .setting(name, "argument must be 'yes' or 'no'") }
            return .readLeases(value.means("yes"))
        default:
            guard let key = Parameter.Key(name) else { return nil }
            do { return .parameter(try Parameter(key, text: value.text)) } catch { throw .setting(name, error.reason) }
        }
    }

    /// CONFIG SET or RESETSTAT as another node passes it on.
    func configure(forPeer command: RESPCommand) throws(RedisFault) {
        if command.count == 2, command.slice(1).means("resetstat") { evictedKeysBefore = ownEvictedKeys }
        for index in stride(from: 2, to: command.count - 1, by: 2) {
            let name: String = command.slice(index).text.lowercased()
            if Self.forwardedSettings.contains(name) { try change(of: name, to: command.slice(index + 1))() }
        }
        updateTakesPlain()
    }

    private func carryOut(_ changes: [() -> Void], _ writer: inout RESPWriter) {
        for change in changes { change() }
        updateTakesPlain()
        writer.ok()
    }

    private func job(for shared: SettingsChange, named name: String, before changes: [() -> Void]) -> ClosureJob {
        ClosureJob { [self] conversation in
            ring?.change(shared) { [self] answer in
                switch answer {
                case .done, .told:
                    var writer = RESPWriter(conversation.session.version)
                    carryOut(changes, &writer)
                    conversation.end { conversation.say(writer.output) }
                case .refused(let reason), .unknown(let reason):
                    conversation.end { conversation.failSetup(.setting(name, reason)) }
                }
            }
        }
    }

    /// Of a setting of this node alone, until it ends.
    private func change(of name: String, to value: ArraySlice<UInt8>) throws(RedisFault) -> () -> Void {
        func number(from least: Int64, _ set: @escaping (Diagnosis, Int64) -> Void) throws(RedisFault) -> () -> Void {
            guard let number = value.integer else { throw .setting(name, "argument couldn't be parsed into an integer") }
            guard number >= least else { throw .setting(name, "argument must be between \(least) and \(Int64.max) inclusive") }
            return { set(self.diagnosis, number) }
        }
        switch name {
        case "cluster-redirect":
            guard value.means("yes") || value.means("no") else { throw .setting(name, "argument must be 'yes' or 'no'") }
            guard value.means("no") || clients?.layout != .single else { throw .setting(name, "database 0 is in one slot") }
            return { self.redirects = value.means("yes") }
        case "slowlog-log-slower-than": return try number(from: -1) { $0.slowLog.threshold = $1 }
        case "acllog-max-len": return try number(from: 0) { self.clients?.access.log.length = Int($1) }
        case "tracking-table-max-keys": return try number(from: 0) { self.tracking.keysMax = Int($1) }
        case "slowlog-max-len": return try number(from: 0) { $0.slowLog.length = $1 }
        case "latency-monitor-threshold": return try number(from: 0) { $0.latencyThreshold = $1 }
        default: throw .setting(name, "can't set immutable config")
        }
    }
}

extension RedisFault {
    fileprivate static func setting(_ name: String, _ reason: String) -> RedisFault {
        RedisFault("ERR CONFIG SET failed (possibly related to argument '\(name)') - \(reason)")
    }
}
