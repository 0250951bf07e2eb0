import TorcAdmin
import TorcInterface
import TorcMembership
import TorcModel

extension RingPast {
    /// Computes the table of targets, which takes some milliseconds.
    /// - Parameter rules: the placement rules at that time.
    init(_ change: RingHistory.Item, _ records: [RingRecord], _ rules: PlacementRules) {
        let targets: Targets = Targets(ring: Ring(records), rules)
        let nodes: [Node] = records.map {
            Node(record: $0, slots: targets.placesHeld(by: $0.node), leads: targets.firstPlacesHeld(by: $0.node))
        }
        var (places, indices): ([Place], [[Member]: Int]) = ([], [:])
        for slot in Slot.all {
            let members: [Member] = targets[slot]
            guard !members.isEmpty else { continue }
            let index: Int = indices[members] ?? places.count
            if index == places.count {
                indices[members] = index
                places.append(Place(nodes: members.map(\.node)))
            }
            places[index].slots.append(slot)
        }
        self.init(change: change, replicas: rules.replicas, pins: rules.pins, nodes: nodes, places: places)
    }
}
