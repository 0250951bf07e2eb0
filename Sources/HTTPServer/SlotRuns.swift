import TorcConnections
import TorcModel
import TorcProtocol

/// The leaders of all slots, run-length encoded for the dashboard, which gets them after every change.
struct SlotRuns {
    private var nodes: [NodeID] = []
    /// Pairs of an index into `nodes`, or -1 for an unknown leader, and a count of consecutive slots.
    private var runs: [Int] = []

    init(_ ring: any RingView) {
        var places: [NodeID: Int] = [:]
        var last: NodeID?
        for slot in Slot.all {
            let leader = ring.configuration(of: slot)?.primary.node
            guard leader != last || runs.isEmpty else {
                runs[runs.count - 1] += 1
                continue
            }
            last = leader
            if let leader, places[leader] == nil {
                places[leader] = nodes.count
                nodes.append(leader)
            }
            runs += [leader.flatMap { places[$0] } ?? -1, 1]
        }
    }

    var text: [UInt8] {
        var object = JSONObject()
        object.add("nodes", nodes.map(\.text))
        object.add("runs", runs)
        return object.line
    }
}
