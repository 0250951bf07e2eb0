import TorcCluster
import TorcProtocol

extension DepartureReport {
    /// One JSON object, its fields always in this order (docs/reference/admin-api.md).
    var jsonText: [UInt8] {
        var text = JSONObject()
        text.add("id", record.node.text)
        text.add("status", record.statusName)
        text.add("liveness", liveness?.name)
        text.add("slots_left", slotsLeft)
        guard let proof else {
            text.add("proof", String?.none)
            return text.closed
        }
        text.addObjects("proof", proof.groups) { group, object in
            object.add("members", group.members.map(\.text))
            object.add("equal", group.isCompared)
            object.add("copies", group.slots.count)
            object.add("slots", group.slots.ranges)
        }
        return text.closed
    }
}
