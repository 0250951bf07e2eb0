import TorcAdmin
import TorcBase
import TorcModel
import TorcProtocol
import TorcRedis
import TorcRequests
import TorcWire

/// CONFIG: settings under Redis's names where it has them, and Torc's own.
extension RedisNode {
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
        parameters.append(("maxclients", "\(clients.clientsMax)"))
        parameters.append(("proto-max-bulk-len", "\(Limits.valueBytesMax)"))
        parameters += [
            ("client-output-buffer-limit", "normal 0 0 0 slave 0 0 0 pubsub \(clients.limits.subscriberBytesMax) 0 0"),
            ("databases", "\(Database.count)"), ("save", ""), ("requirepass", ""), ("acl-pubsub-default", "resetchannels"),
            ("dbfilename", Saves.fileName), ("enable-debug-command", allowsDebug ? "yes" : "no"),
        ]
        parameters += Self.fixedSettings + settings.current.listing.map { ($0.key.text, $0.valueText) }
        return parameters.sorted { $0.name < $1.name }
    }

    func takeConfig(_ command: RESPCommand, _ writer: inout RESPWriter) throws(RedisFault) -> Taken {
        let name = command.slice(1).text.lowercased()
        switch (name, command.count) {
        case ("get", 3...):
            let found = parameters.compactMap { parameter in
                shownName(of: parameter.name, in: command).map { ($0, parameter.value) }
            }
            writer.map(found)
        case ("set", 4...): return try set(try change(by: command), &writer)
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

    /// The name as the client spelled it, or the canonical name if a pattern matched. Nil if no argument matches.
    private func shownName(of name: String, in command: RESPCommand) -> String? {
        for index in 2..<command.count {
            let pattern = command.slice(index)
            guard Glob.matches(Array(pattern.text.lowercased().utf8), Array(name.utf8)) else { continue }
            return pattern.contains { [UInt8(ascii: "*"), UInt8(ascii: "?"), UInt8(ascii: "[")].contains($0) }
                ? name : pattern.text
        }
        return nil
    }

    /// What one CONFIG SET asks for. All of it is checked before anything changes.
    private struct Change {
        /// The command fails unless the ring stores these.
        var required: [Parameter] = []
        /// Those of `Parameter.Scope.ringOrMemory`.
        var optional: [Parameter] = []
        var redirects: Bool?
        var passwordRule: [UInt8]?
    }

    private func change(by command: RESPCommand) throws(RedisFault) -> Change {
        guard command.count % 2 == 0 else { throw .syntax }
        var names: Set<String> = []
        var change: Change = Change()
        for index in stride(from: 2, to: command.count, by: 2) {
            let (name, value) = (command.slice(index).text.lowercased(), command.slice(index + 1))
            guard names.insert(name).inserted else { throw .setting(name, "duplicate parameter") }
            // Many clients set what they rely on, so the present value is always accepted.
            let present: String? = parameters.first { $0.name == name }?.value
            if let parameter = try Self.parameter(name, value) {
                if parameter.key.name.spec.scope == .ringOrMemory {
                    change.optional.append(parameter)
                } else if value.text != present, !settings.stored.contains(parameter) {
                    change.required.append(parameter)
                }
            } else if present == nil {
                throw RedisFault("ERR Unknown option or number of arguments for CONFIG SET - '", command.slice(index), "'")
            } else if name == "requirepass" {
                change.passwordRule = value.isEmpty ? Array("nopass".utf8) : [UInt8(ascii: ">")] + value
            } else if value.text != present {
                guard name == "cluster-redirect" else { throw .setting(name, "can't set immutable config") }
                guard value.means("yes") || value.means("no") else { throw .setting(name, "argument must be 'yes' or 'no'") }
                guard value.means("no") || clients.layout != .single else { throw .setting(name, "database 0 is in one slot") }
                change.redirects = value.means("yes")
            }
        }
        return change
    }

    /// Nil if `name` is not a ring setting.
    private static func parameter(_ name: String, _ value: ArraySlice<UInt8>) throws(RedisFault) -> Parameter? {
        guard let key = Parameter.Key(name) else { return nil }
        do { return try Parameter(key, text: value.text) } catch { throw .setting(name, error.reason) }
    }

    private func set(_ change: Change, _ writer: inout RESPWriter) throws(RedisFault) -> Taken {
        let finish: (inout RESPWriter) -> Void = { [self] writer in
            applyInMemory(change) {}
            writer.ok()
        }
        if let rule = change.passwordRule {
            if let other = change.required.first { throw .setting("requirepass", "set it apart from \(other.key.text)") }
            return .job(UsersJob(setting: User.defaultName, [Array("resetpass".utf8), rule]) { finish(&$0) })
        }
        guard change.required.isEmpty, change.optional.isEmpty else {
            return .job(ClosureJob({ self.store(change, for: $0) }, inTransaction: change.required.isEmpty ? finish : nil))
        }
        finish(&writer)
        return .answered
    }

    private func store(_ change: Change, for conversation: RedisConversation) {
        store(change.required) { [self] failure in
            if let failure { return conversation.end { conversation.failSetup(failure) } }
            // Cluster clients set these at each node.
            let new: [Parameter] = change.optional.filter { !redirects && $0.value != settings.stored.value(of: $0.key.name) }
            store(new) { [self] failure in
                var rest: Change = change
                if failure == nil { rest.optional.removeAll { new.contains($0) && settings.current.contains($0) } }
                applyInMemory(rest) { conversation.finish { $0.ok() } }
            }
        }
    }

    private func store(_ parameters: [Parameter], then done: @escaping (_ failure: RedisFault?) -> Void) {
        guard let ring, let first = parameters.first else { return done(nil) }
        ring.change(SettingsChange(all: parameters.map(SettingsChange.parameter))) { answer in
            switch answer {
            case .done, .told: done(nil)
            case .refused(let reason), .unknown(let reason): done(.setting(first.key.text, reason))
            }
        }
    }

    /// Applies what the ring does not store, and calls `done` once the other nodes have it too.
    private func applyInMemory(_ change: Change, then done: @escaping () -> Void) {
        let isForwarded: Bool = answersForRing && !change.optional.isEmpty
        redirects = change.redirects ?? redirects
        for parameter in change.optional { settings.override(parameter) }
        applySettings()
        guard isForwarded else { return done() }
        let pairs: [String] = change.optional.flatMap {
            [$0.key.text, Parameter($0.key, $0.value ?? $0.key.defaultValue).valueText]
        }
        peers.ask(CommandQuestion(RESPCommand((["CONFIG", "SET"] + pairs).map { Array($0.utf8) }))) { _ in done() }
    }

    /// An operator has stored these settings. They replace values in memory even if the stored ones were the same before.
    package func onStored(_ change: SettingsChange) {
        switch change {
        case .parameter(let parameter) where parameter.key.name.spec.scope == .ringOrMemory:
            applyInMemory(Change(optional: [parameter])) {}
        case .several(let changes): changes.forEach(onStored)
        case .parameter, .replicas, .pin, .automaticSharding, .leaderZone, .drain: break
        }
    }

    /// CONFIG SET or RESETSTAT as another node passes it on.
    func configure(forPeer command: RESPCommand) throws(RedisFault) {
        if command.count == 2, command.slice(1).means("resetstat") { evictedKeysBefore = ownEvictedKeys }
        defer { applySettings() }
        for index in stride(from: 2, to: command.count - 1, by: 2) {
            if let parameter = try Self.parameter(command.slice(index).text, command.slice(index + 1)) {
                settings.override(parameter)
            }
        }
    }

    func onParameters(_ stored: Parameters) {
        settings.onStored(stored)
        idleClients.onParameters(stored, for: clients)
        applySettings()
    }

    private func applySettings() {
        let current: Parameters = settings.current
        diagnosis.slowLog.threshold = Int64(bitPattern: current.value(of: .slowLogThreshold))
        diagnosis.slowLog.length = Int64(current.value(of: .slowLogLength))
        diagnosis.latencyThreshold = Int64(current.value(of: .latencyThreshold))
        clients.access.log.length = Int(current.value(of: .aclLogLength))
        tracking.keysMax = Int(current.value(of: .trackedKeysMax))
        updateTakesPlain()
    }
}

extension RedisFault {
    fileprivate static func setting(_ name: String, _ reason: String) -> RedisFault {
        RedisFault("ERR CONFIG SET failed (possibly related to argument '\(name)') - \(reason)")
    }
}
