import TorcConnections
import TorcModel
import TorcProtocol

/// Who leads which slots, in as few words as those need who draw it anew whenever it changes.
struct SlotRuns {
    private var nodes: [NodeID] = []
    /// By turns the place of a node in the list, -1 where none is known, and how many slots it leads from there on.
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
