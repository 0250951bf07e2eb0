import TorcAdmin
import TorcModel

/// The ring after one change of its history, with the placement of slots at that time.
package struct RingPast: Equatable, Sendable {
    package struct Node: Equatable, Sendable {
        package let record: RingRecord
        package let slots: Int
        /// The number of slots that it was to lead.
        package let leads: Int

        package init(record: RingRecord, slots: Int, leads: Int) {
            (self.record, self.slots, self.leads) = (record, slots, leads)
        }
    }

    /// Slots with the same target nodes.
    package struct Place: Equatable, Sendable {
        /// The leader comes first.
        package let nodes: [NodeID]
        package var slots: [Slot] = []

        package init(nodes: [NodeID]) { self.nodes = nodes }
    }

    package let change: RingHistory.Item
    package let replicas: Int
    package let pins: [RingSettings.Pin]
    package let nodes: [Node]
    package let places: [Place]

    package init(change: RingHistory.Item, replicas: Int, pins: [RingSettings.Pin], nodes: [Node], places: [Place]) {
        (self.change, self.replicas, self.pins, self.nodes, self.places) = (change, replicas, pins, nodes, places)
    }
}
