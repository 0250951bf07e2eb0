import TorcBase
import TorcModel
import TorcWire

/// What is asked about the ring as a whole, of all its nodes.
extension RingNode {
    /// A count waits for slots without a leader, as after a start, until no more of them have opened for this long.
    private static let countPatience = Duration.seconds(2)
    /// Where nodes come and go so many slots may be closed at any time.
    private static let closingSlotsMax = Slot.count / 64
    /// Who says nothing for so long is silent: on each link something is said a few times a second.
    private static let silenceMin = Duration.seconds(1)

    /// Calls `take` with how the nodes are, those that have said it in time.
    package func requestStatuses(_ take: @escaping ([NodeID: NodeStatus]) -> Void) {
        let number = surveys.statuses.begin(awaiting: linkedNodes + [me], now: now, take)
        // The others are asked at the same time, and it may take as long here as there.
        for node in linkedNodes { send(.statusRequest(number: number), to: node) }
        requestStatus { [unowned self] in surveys.statuses.take($0, of: me, number: number) }
    }

    /// Calls `take` with how many keys the ring has.
    package func requestKeyCount(_ take: @escaping (UInt64) -> Void) { countKeys(since: now, take) }

    /// - Parameter mostOpen: the most slots that it has seen open, first at `since`.
    private func countKeys(since: Instant, mostOpen: Int = 0, _ take: @escaping (UInt64) -> Void) {
        requestStatuses { [unowned self] statuses in
            let open: Int = statuses.values.reduce(0) { $0 + Int($1.leads) }
            let since: Instant = open > mostOpen ? now : since
            guard isAnyLeaderless(open: open), now.since(since) < Self.countPatience else {
                return take(statuses.values.reduce(0) { $0 &+ $1.keysLed })
            }
            surveys.lookAgain { [unowned self] in countKeys(since: since, mostOpen: max(open, mostOpen), take) }
        }
    }

    /// Whether slots wait for a leader as they do after a start or a death.
    private func isAnyLeaderless(open: Int) -> Bool {
        replicator.census.counts.toReopen > 0 || open < Slot.count - Self.closingSlotsMax
    }

    /// Calls `take` with a slot of a node that is drawn, each as often as it leads keys; nil: there are none.
    /// - Parameter isOwn: of this node.
    package func requestDrawnSlot(isOwn: Bool, _ take: @escaping (Slot?) -> Void) {
        requestStatuses { [unowned self] in take(drawSlot($0, from: isOwn ? [me] : $0.keys.sorted())) }
    }

    private func drawSlot(_ statuses: [NodeID: NodeStatus], from nodes: [NodeID]) -> Slot? {
        let counts = nodes.map { (node: $0, keys: statuses[$0]?.keysLed ?? 0) }
        let total = counts.reduce(0) { $0 + $1.keys }
        guard total > 0 else { return nil }
        var rank = UInt64.random(in: 0..<total, using: &replicator.random)
        for (node, keys) in counts {
            if rank < keys { return replicator.slotLed(by: node) }
            rank -= keys
        }
        return nil
    }

    /// Every tick.
    func advanceSurveys() {
        surveys.expire(now: now, isSilent: isSilent)
        for look in surveys.takeUnfinished() { look() }
    }

    /// Every turn.
    func finishSurveys() {
        for tell in surveys.takeFinished() { tell() }
    }

    private func isSilent(_ node: NodeID) -> Bool {
        node != me && (silence(of: node).map { $0 >= Self.silenceMin } ?? true)
    }
}
