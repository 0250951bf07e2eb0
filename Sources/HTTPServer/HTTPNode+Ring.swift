import TorcModel
import TorcProtocol

/// Responses from this node's own knowledge.
extension HTTPNode {
    /// The readiness check for load balancers.
    var health: HTTPResponse {
        guard let ring = clients.ring else { return HTTPResponse(HTTPFault(.serviceUnavailable, "this node stops")) }
        guard let reason = ring.unreadiness else { return HTTPResponse(.ok, .text, Array("ok\n".utf8)) }
        return HTTPResponse(HTTPFault(.serviceUnavailable, "not ready: \(reason)", isPassing: true))
    }

    /// HAProxy checks with OPTIONS unless it is told otherwise, so that method fails on `/healthz` whenever GET does.
    func options(for message: HTTPMessage) -> HTTPResponse {
        guard message.isHealthCheck else { return .options }
        return clients.ring.map { $0.unreadiness == nil } == true ? .options : health
    }

    /// The members of all slots. Adjacent slots with the same members form one range.
    var layout: HTTPResponse {
        guard let ring = clients.ring else { return HTTPResponse(HTTPFault(.serviceUnavailable, "this node stops")) }
        var ranges: [(first: Int, last: Int, members: [Member])] = []
        for slot in Slot.all {
            guard let members = ring.configuration(of: slot)?.members else { continue }
            if let last = ranges.last, last.last == slot.index - 1, last.members == members {
                ranges[ranges.count - 1].last = slot.index
            } else {
                ranges.append((slot.index, slot.index, members))
            }
        }
        var text = JSONObject()
        text.add("slots", Slot.count)
        text.add("replicas", ring.replicas)
        text.addObjects("ranges", ranges) { range, object in
            object.add("first", range.first)
            object.add("last", range.last)
            object.add("members", range.members.map(\.node.text))
        }
        return HTTPResponse(.ok, .json, text.line)
    }
}
