import TorcCluster
import TorcProtocol

extension PurgeReport {
    /// One JSON object, its fields always in this order (docs/reference/admin-api.md).
    var jsonText: [UInt8] {
        var text = JSONObject()
        text.add("dropped", Int(clamping: copies))
        text.add("keys", Int(clamping: keys))
        text.add("bytes", Int(clamping: bytes))
        text.add("left", left)
        text.add("waiting_for", waitingFor)
        return text.closed
    }
}
