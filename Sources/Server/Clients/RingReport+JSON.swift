import TorcCluster
import TorcModel
import TorcProtocol

extension RingReport {
    /// One JSON object, its fields always in this order (docs/http.md).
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
        case .keyEvents, .readLeases: break
        }
        object.addObject("node", node) { $0.write(to: &$1) }
        object.add("replicas", replicas)
        object.addObject("pin", pin) { $0.write(to: &$1) }
        if case .keyEvents(let classes) = change { object.add("notify_keyspace_events", classes.text) }
        if case .readLeases(let isOn) = change { object.add("read_leases", isOn) }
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
