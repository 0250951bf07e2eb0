import TorcCluster
import TorcModel
import TorcProtocol
import TorcReplication
import TorcWire

/// How many keys a failure affects. Slots say little about that, since a database or a hash tag puts many keys into one.
///
/// While a node is absent, the first member of each slot that is still there counts its keys, and reports the sums in its status.
struct AffectedKeys: Equatable {
    private static let figureNames: [String] = ["counted_slots", "counted_keys", "leaderless_keys", "keys_without_majority"]
    private static let silenceMin: Duration = .seconds(1)

    private var slots: Int64 = 0
    private(set) var total: Int64 = 0
    private(set) var leaderless: Int64 = 0
    private(set) var withoutMajority: Int64 = 0

    /// The sum over all nodes. Nil unless every slot was counted once, and the ring has keys.
    init?(_ statuses: [NodeStatus]) {
        let figures: [StatusNotes.Figure] = statuses.flatMap(\.notes.figures)
        let sums: [Int64] = Self.figureNames.map { name in figures.filter { $0.name == name }.reduce(0) { $0 &+ $1.value } }
        (slots, total, leaderless, withoutMajority) = (sums[0], sums[1], sums[2], sums[3])
        guard slots == Int64(Slot.count), total > 0, (0...total).contains(leaderless), (0...total).contains(withoutMajority)
        else { return nil }
    }

    /// This node's part, or nil while all members of all slots are there.
    init?(at node: RingNode) {
        func isAbsent(_ peer: NodeID) -> Bool {
            peer != node.me && (!node.isLinked(peer) || node.silence(of: peer).map { $0 >= Self.silenceMin } ?? true)
        }
        let absent: Set<NodeID> = Set(node.ring.records.filter { $0.status != .gone }.map(\.node).filter(isAbsent))
        guard !absent.isEmpty, node.slotCountsByMembers.keys.contains(where: { $0.contains { absent.contains($0.node) } })
        else { return nil }
        for slot in Slot.all {
            guard let members = node.replicator.configuration(of: slot)?.members,
                members.first(where: { !absent.contains($0.node) })?.node == node.me
            else { continue }
            let keys: Int64 = Int64(clamping: node.replicator.tally(of: slot).keys)
            slots += 1
            total &+= keys
            if node.replicator.replica(slot).leadership?.phase != .open { leaderless &+= keys }
            if 2 * members.count(where: { absent.contains($0.node) }) >= members.count { withoutMajority &+= keys }
        }
    }

    static func isFigure(_ figure: StatusNotes.Figure) -> Bool { figureNames.contains(figure.name) }

    var figures: [StatusNotes.Figure] {
        zip(Self.figureNames, [slots, total, leaderless, withoutMajority]).map { StatusNotes.Figure(name: $0, value: $1) }
    }

    func write(to object: inout JSONObject) {
        object.add("total", Int(total))
        object.add("leaderless", Int(leaderless))
        object.add("without_majority", Int(withoutMajority))
    }
}
