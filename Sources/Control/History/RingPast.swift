import TorcMembership
import TorcModel

/// The ring after one change of its history, with the placement of slots at that time.
package struct RingPast: Equatable, Sendable {
    package struct Node: Equatable, Sendable {
        package let record: RingRecord
        package let slots: Int
        /// The number of slots that it was to lead.
        package let leads: Int
    }

    /// Slots with the same target nodes.
    package struct Place: Equatable, Sendable {
        /// The leader comes first.
        package let nodes: [NodeID]
        package fileprivate(set) var slots: [Slot]
    }

    package let change: RingHistory.Item
    package let replicas: Int
    package let pins: [RingSettings.Pin]
    package let nodes: [Node]
    package let places: [Place]

    /// Computes the table of targets, which takes some milliseconds.
    /// - Parameter rules: the placement rules at that time.
    package init(_ change: RingHistory.Item, _ records: [RingRecord], _ rules: PlacementRules) {
        self.change = change
        (replicas, pins) = (rules.replicas, rules.pins)
        let targets = Targets(ring: Ring(records), rules)
        nodes = records.map {
            Node(record: $0, slots: targets.placesHeld(by: $0.node), leads: targets.firstPlacesHeld(by: $0.node))
        }
        var (places, indices): ([Place], [[Member]: Int]) = ([], [:])
        for slot in Slot.all {
            let members = targets[slot]
            guard !members.isEmpty else { continue }
            let index = indices[members] ?? places.count
            if index == places.count {
                indices[members] = index
                places.append(Place(nodes: members.map(\.node), slots: []))
            }
            places[index].slots.append(slot)
        }
        self.places = places
    }
}
