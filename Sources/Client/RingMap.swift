import TorcAdmin
import TorcModel
import TorcProtocol

/// Which node leads which slot, as this client knows it. A hint: every node serves every key, so where it is wrong a request
/// takes one hop more, and no request waits for it.
///
/// - **All of it** comes from one request, SLOTS (docs/using/json.md), which a node answers by itself. It goes out behind
///   the second request of a client: one that makes a single request pays nothing.
/// - **A change** shows in answers: each names the node that served it. Where that is another than the map says, the slot has a
///   new leader, and the next request of that slot goes there.
/// - **Many changes**, as when a node dies or joins, are not met slot by slot: after the first one all is asked anew, once a
///   second at most.
struct RingMap {
    struct Node: Equatable {
        let id: String
        let address: NodeAddress
    }

    private static let none = UInt16.max

    /// Nil: no node has said it.
    let ring: String?
    /// Those that are alive first.
    let nodes: [Node]
    private let indices: [String: UInt16]
    /// By slot: an index in `nodes`. Empty: nothing is known of any.
    private var leaders: [UInt16] = []
    /// The slot of all this client's keys, if it uses database 0 and the ring keeps that in one slot. Requests still go by the slots
    /// that their keys hash to, so that their order holds while the client learns this.
    private var onlySlot: Slot?
    /// Something of it has turned out to be wrong.
    private(set) var isOutdated = false

    /// Nothing is known.
    init() { (ring, nodes, indices) = (nil, [], [:]) }

    /// Reads what a node answers to SLOTS. Nil if it is something else.
    /// - Parameter database: the number of the client's database.
    init?(json: [UInt8], database: Int = 0) {
        guard let tree = JSONReader.read(json), case .array(let members)? = tree["nodes"] else { return nil }
        let known = members.filter { $0["status"]?.text != "gone" }
        let alive = known.filter { $0["liveness"]?.text == "alive" }
        let others = known.filter { $0["liveness"]?.text != "alive" }
        var (nodes, indices): ([Node], [String: UInt16]) = ([], [:])
        var leaders = [UInt16](repeating: RingMap.none, count: Slot.count)
        for member in (alive + others).prefix(Int(RingMap.none)) {
            guard let id = member["id"]?.text, let address = member["addr"]?.text.flatMap({ NodeAddress($0) }) else { continue }
            let index = UInt16(nodes.count)
            nodes.append(Node(id: id, address: address))
            indices[id] = index
            let ends = member["slots"]?.elements.map { $0.count.flatMap { Slot(Int(clamping: $0)) } } ?? []
            for place in stride(from: 0, to: ends.count - 1, by: 2) {
                guard let first = ends[place], let last = ends[place + 1], first <= last else { return nil }
                for slot in first.index...last.index { leaders[slot] = index }
            }
        }
        ring = tree["ring"]?["id"]?.text
        self.nodes = nodes
        self.indices = indices
        self.leaders = leaders
        if database == 0, let layout = tree["ring"]?[Parameter.layout.text]?.text {
            onlySlot = DatabaseLayout(rawValue: layout)?.zero.slot
        }
    }

    /// Nil: it is not known.
    func leader(of slot: Slot) -> Node? {
        let slot: Slot = onlySlot ?? slot
        guard !leaders.isEmpty, leaders[slot.index] != RingMap.none else { return nil }
        return nodes[Int(leaders[slot.index])]
    }

    func knows(_ node: String) -> Bool { indices[node] != nil }

    /// Whether that node leads a slot, as far as it is known.
    func leadsAny(_ node: String) -> Bool { indices[node].map(leaders.contains) ?? false }

    /// Takes up who answered a request that only the leader answers.
    mutating func learn(_ node: String, leads slot: Slot) {
        guard !leaders.isEmpty, leader(of: slot)?.id != node else { return }
        leaders[(onlySlot ?? slot).index] = indices[node] ?? RingMap.none
        isOutdated = true
    }

    /// It is to be asked for anew, as soon as that may be.
    mutating func expire() { isOutdated = true }
}
