import TorcAdmin
import TorcBackups
import TorcModel

/// Sorts the source's settings by what becomes of them. A setting that has Redis's default never changes the ring's.
struct SettingsPlan {
    /// Ring settings that mean the same as in Redis, with Redis's defaults.
    private static let shared: KeyValuePairs<String, String> = [
        "maxmemory": "0", "maxmemory-policy": "noeviction", "maxmemory-samples": "5", "lfu-log-factor": "10",
        "lfu-decay-time": "1", "notify-keyspace-events": "", "timeout": "0", "tcp-keepalive": "300",
    ]
    private static let byHand: String = "set it with torc RING"
    /// Other settings whose absence an application or an operator would notice.
    private static let others: [(name: String, usual: String, advice: String)] = [
        ("slowlog-log-slower-than", "10000", byHand), ("slowlog-max-len", "128", byHand),
        ("latency-monitor-threshold", "0", byHand), ("acllog-max-len", "128", byHand),
        ("tracking-table-max-keys", "1000000", byHand),
        ("lua-time-limit", "5000", "see the ring setting script-time-limit"),
        ("busy-reply-threshold", "5000", "see the ring setting script-time-limit"),
        ("tls-port", "0", "start the nodes with -tls-cert and -tls-key"), ("unixsocket", "", "clients reach Torc over TCP"),
        ("rename-command", "", "deny these commands with ACL rules"), ("loadmodule", "", "Torc loads no modules"),
    ]

    /// What the ring lacks and can take.
    private(set) var changes: [SavedSetting] = []
    /// Ring settings with a value that Torc refuses.
    private(set) var obstacles: [String] = []
    private(set) var notes: [String] = []

    static func imports(_ name: String) -> Bool { shared.contains { $0.key == name } }

    /// For values that later releases of Redis have added.
    private static func nearest(to text: String, of name: String) -> String {
        switch name {
        case "maxmemory-policy" where text.lowercased().hasSuffix("-lrm"): text.dropLast() + "u"
        case "notify-keyspace-events": text.filter { !$0.isLetter || KeyEventClasses(letters: $0.utf8) != nil }
        default: text
        }
    }

    /// - Parameter ring: its settings that differ from Torc's defaults.
    init(_ source: [String: String], ring: [SavedSetting]) {
        for (name, usual) in Self.shared {
            guard let given = source[name], let key = Parameter.Key(name) else { continue }
            let text: String = Self.nearest(to: given, of: name)
            if text != given { notes.append("Torc has no \(name)=\(given); the nearest is \(name)=\(text)") }
            do throws(BadCommand) {
                let value: String = try Parameter(key, text: text).valueText
                let own: String = Parameter(key, key.defaultValue).valueText
                guard value != usual, value != ring.first(where: { $0.name == name })?.value ?? own else { continue }
                changes.append(SavedSetting(name: name, value: value))
            } catch {
                obstacles.append("the setting \(name)=\(text) cannot be imported: \(error.reason)")
            }
        }
        for (name, usual, advice) in Self.others {
            if let value = source[name], value != usual { notes.append("\(name)=\(value) is not imported: \(advice)") }
        }
        if let count = source["maxclients"].flatMap({ Int($0) }), count > 10_000 {
            notes.append("maxclients=\(count) is not imported: a node takes 10000 clients")
        }
    }
}
