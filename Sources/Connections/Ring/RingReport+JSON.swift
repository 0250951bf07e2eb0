import TorcAdmin
import TorcInterface
import TorcModel
import TorcProtocol

extension RingReport {
    /// One JSON object, its fields always in this order (docs/reference/admin-api.md).
    package var jsonText: [UInt8] {
        var text = JSONObject()
        switch self {
        case .settings(let settings):
            text.add("change", settings.number == 0 ? nil : Int(clamping: settings.number))
            text.add("replicas", settings.replicas)
            text.addObjects("pins", settings.pins) { $0.write(to: &$1) }
            settings.writeParameters(to: &text)
        case .history(let changes, let flushes):
            text.addObjects("changes", changes) { $0.write(to: &$1) }
            text.addObjects("flushes", flushes) { flush, object in
                object.add("time_ms", Int(clamping: flush.time.milliseconds))
                object.add("command", flush.command)
                object.add("user", flush.user)
                object.add("address", flush.address)
            }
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
    /// At most one of the fields after `cause` is not null.
    fileprivate func write(to object: inout JSONObject) {
        object.add("number", Int(clamping: number))
        object.add("time_ms", Int(clamping: time.milliseconds))
        object.add("cause", words)
        var (node, replicas, pin): (RingRecord?, Int?, RingSettings.Pin?)
        switch change {
        case .node(let record): node = record
        case .replicas(let count): replicas = count
        case .pin(let place): pin = place
        case .parameter, .automaticSharding, .leaderRules: break
        }
        object.addObject("node", node) { $0.write(to: &$1) }
        object.add("replicas", replicas)
        object.addObject("pin", pin) { $0.write(to: &$1) }
        guard case .parameter(let parameter) = change else { return }
        if parameter.key.name.hasOwnField { object.add(parameter) } else { object.add("setting", parameter.assignment) }
    }
}

extension RingSettings {
    /// A database's setting is null where it inherits the ring's.
    fileprivate func writeParameters(to object: inout JSONObject) {
        for parameter in parameters.listing where parameter.key.database == nil {
            // Released programs have the layout at this position.
            if parameter.key.name == .maxmemory { object.add("db0", layout.choice.rawValue) }
            object.add(parameter)
        }
        object.addObjects("databases", parameters.configuredDatabases) { number, object in
            object.add("number", Int(number))
            for name in Parameter.Name.ofDatabase {
                let key: Parameter.Key = Parameter.Key(name, of: number)
                object.add(Parameter(key, parameters[key] ?? key.defaultValue))
            }
        }
        if let sharding = layout == .sharded ? "always" : layout.sharding { object.add("sharding", sharding) }
        if !leaderRules.zone.isEmpty { object.add("leader_zone", leaderRules.zone) }
        if !leaderRules.drained.isEmpty { object.add("drained", leaderRules.drained.map(\.text)) }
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

extension [Slot] {
    /// The first and last slot of each range, as a flat list.
    package var ranges: [Int] {
        reduce(into: []) { ranges, slot in
            if let last = ranges.last, last == slot.index - 1 {
                ranges[ranges.count - 1] = slot.index
            } else {
                ranges += [slot.index, slot.index]
            }
        }
    }
}
