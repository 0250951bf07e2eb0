import TorcMembership
import TorcModel

/// How a ring was after a change of its history, and who was to have which slots then.
package struct RingPast: Equatable, Sendable {
    package struct Node: Equatable, Sendable {
        package let record: RingRecord
        package let slots: Int
        /// Those that it was to lead.
        package let leads: Int
    }

    /// Slots that the same nodes were to have.
    package struct Place: Equatable, Sendable {
        /// First the one that was to lead them.
        package let nodes: [NodeID]
        package fileprivate(set) var slots: [Slot]
    }

    package let change: RingHistory.Item
    package let replicas: Int
    package let pins: [RingSettings.Pin]
    package let nodes: [Node]
    package let places: [Place]

    /// Computes the table of targets, which takes some milliseconds.
    /// - Parameter rules: that held then.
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
