import TorcCluster
import TorcMembership
import TorcModel
import TorcProtocol

extension RingReport {
    /// One JSON object, its fields always in this order (docs/http-admin.md).
    var jsonText: [UInt8] {
        var text = JSONObject()
        switch self {
        case .settings(let settings):
            text.add("change", settings.number == 0 ? nil : Int(clamping: settings.number))
            text.add("replicas", settings.replicas)
            text.addObjects("pins", settings.pins) { $0.write(to: &$1) }
            text.add("notify_keyspace_events", settings.keyEvents.text)
            text.add("read_leases", settings.readLeases)
            text.add("db0", settings.layout.rawValue)
            settings.parameters.write(to: &text)
        case .history(let changes): text.addObjects("changes", changes) { $0.write(to: &$1) }
        case .past(let past): past.write(to: &text)
        }
        return text.closed
    }
}

extension RingPast {
    fileprivate func write(to text: inout JSONObject) {
        text.addObject("change", change) { $0.write(to: &$1) }
        text.add("replicas", replicas)
        text.addObjects("pins", pins) { $0.write(to: &$1) }
        text.addObjects("nodes", nodes) { node, object in
            node.record.write(to: &object)
            object.add("slots", node.slots)
            object.add("leads", node.leads)
        }
        text.addObjects("places", places) { place, object in
            object.add("members", place.nodes.map(\.text))
            object.add("slots", place.slots.ranges)
        }
    }
}

extension RingHistory.Item {
    /// Of the fields behind its cause one has a value.
    fileprivate func write(to object: inout JSONObject) {
        object.add("number", Int(clamping: number))
        object.add("time_ms", Int(clamping: time.milliseconds))
        object.add("cause", words)
        var (node, replicas, pin): (RingRecord?, Int?, RingSettings.Pin?)
        switch change {
        case .node(let record): node = record
        case .replicas(let count): replicas = count
        case .pin(let place): pin = place
        case .keyEvents, .readLeases, .parameter, .level: break
        }
        object.addObject("node", node) { $0.write(to: &$1) }
        object.add("replicas", replicas)
        object.addObject("pin", pin) { $0.write(to: &$1) }
        if case .keyEvents(let classes) = change { object.add("notify_keyspace_events", classes.text) }
        if case .readLeases(let isOn) = change { object.add("read_leases", isOn) }
        if case .parameter(let parameter) = change { object.add("setting", parameter.assignment) }
    }
}

extension Parameters {
    /// A database's `maxmemory` and policy are null where it goes by the ring's.
    fileprivate func write(to object: inout JSONObject) {
        object.add("maxmemory", Int(clamping: maxmemory))
        object.add("maxmemory_policy", policy.name)
        object.add("maxmemory_samples", samples)
        object.add("lfu_log_factor", Int(clamping: lfuLogFactor))
        object.add("lfu_decay_time", Int(clamping: lfuDecayMinutes))
        object.add("script_time_limit_ms", Int(clamping: scriptTimeLimitMilliseconds))
        object.add("timeout", idleTimeoutSeconds)
        object.add("tcp_keepalive", keepAliveSeconds)
        object.add("cluster_commands", clusterCommands.rawValue)
        object.addObjects("databases", configuredDatabases) { number, object in
            let database: OfDatabase = self[Database(number: number)]
            object.add("number", Int(number))
            object.add("maxmemory", database.maxmemory.map { Int(clamping: $0) })
            object.add("maxmemory_policy", self[Parameter.Key(.policy, of: number)] == nil ? nil : database.policy.name)
            object.add("durability", database.durability.name)
        }
    }
}

extension RingSettings.Pin {
    fileprivate func write(to object: inout JSONObject) {
        object.add("slot", slot.index)
        object.add("members", nodes.map(\.text))
    }
}

extension RingRecord {
    fileprivate func write(to object: inout JSONObject) {
        object.add("id", node.text)
        object.add("addr", address.description)
        object.add("zone", zone)
        object.add("weight", Int(weight))
        object.add("status", statusName)
    }
}
