import TorcClient
import TorcProtocol

extension TorcProgress {
    /// One JSON object, its fields always in this order (docs/operating/resizing.md).
    var jsonText: [UInt8] {
        var text = JSONObject()
        text.add("copies", plan.map { Int(clamping: $0.copies) })
        text.add("keys", plan.map { Int(clamping: $0.keys) })
        text.add("bytes", plan.map { Int(clamping: $0.bytes) })
        text.add("seconds", plan?.seconds.map { Int(clamping: $0) })
        text.addObjects("waiting", waiting) { item, object in
            object.add("node", item.node)
            object.add("what", item.what)
            object.add("waiting_for", item.waitingFor)
        }
        return text.closed
    }
}
