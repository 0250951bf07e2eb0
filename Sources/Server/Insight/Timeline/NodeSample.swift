import TorcModel
import TorcProtocol
import TorcRequests

/// What one node has measured in one step of the timeline. Times are in microseconds.
struct NodeSample: Equatable {
    static let peersMax: Int = 8

    let node: NodeID
    /// The end of the step, in seconds since 1970.
    let time: Int
    var requestsPerSecond: Int = 0
    var errorsPerSecond: Int = 0
    var p50: Int?
    var p99: Int?
    /// The mean of the step; nil if the log was not synced.
    var sync: Int?
    /// The slots that the node leads, and their data.
    var slots: Int = 0
    var keys: Int = 0
    var bytes: Int = 0
    /// To the slowest `peersMax` peers.
    var roundTrips: [NodeID: Int] = [:]
}

extension NodeSample {
    /// The order of the figures is on the wire: do not change it.
    var rows: [ReplyRow] {
        let figures: [Int?] = [time, requestsPerSecond, errorsPerSecond, p50, p99, sync, slots, keys, bytes]
        return [ReplyRow(figures: figures, bytes: Array(node.text.utf8))]
            + roundTrips.map { ReplyRow(figures: [$0.value], bytes: Array($0.key.text.utf8)) }
    }

    init?(_ rows: [ReplyRow]) {
        guard let head = rows.first, let node = head.node else { return nil }
        self.init(
            node: node, time: head.count(0), requestsPerSecond: head.count(1), errorsPerSecond: head.count(2),
            p50: head.figure(3), p99: head.figure(4), sync: head.figure(5), slots: head.count(6), keys: head.count(7),
            bytes: head.count(8))
        for row in rows.dropFirst().prefix(Self.peersMax) { if let peer = row.node { roundTrips[peer] = row.count(0) } }
    }

    func write(to object: inout JSONObject) {
        object.add("id", node.text)
        object.add("sync_us", sync)
        object.addObjects("round_trips", roundTrips.sorted { $0.key < $1.key }) { trip, object in
            object.add("to", trip.key.text)
            object.add("us", trip.value)
        }
    }
}
