import TorcAdmin
import TorcModel

/// The ring settings that affect placement.
package struct PlacementRules: Hashable, Sendable {
    /// How many nodes are to keep each slot.
    package let replicas: Int
    package let pins: [RingSettings.Pin]

    package let layout: DatabaseLayout
    package let leaders: LeaderRules

    package init(
        replicas: Int, pins: [RingSettings.Pin] = [], layout: DatabaseLayout = .always, leaders: LeaderRules = LeaderRules()
    ) {
        self.layout = layout
        self.leaders = leaders
        self.replicas = replicas
        self.pins = pins
    }

    /// The slot whose nodes all slots get, in a ring of that many active nodes. Nil if each slot is placed by itself.
    func commonSlot(nodes: Int) -> Int? {
        guard layout == .auto else { return layout == .oneShard ? 0 : nil }
        return nodes <= replicas && pins.allSatisfy { $0.nodes == pins[0].nodes } ? pins.first?.slot.index ?? 0 : nil
    }

    /// True if a ring of that many active nodes would be one shard without its pins, and is not.
    package func isSplitByPins(nodes: Int) -> Bool { layout == .auto && nodes <= replicas && commonSlot(nodes: nodes) == nil }

    package init?(_ settings: RingSettings?) {
        guard let settings else { return nil }
        self.init(replicas: settings.replicas, pins: settings.pins, layout: settings.layout, leaders: settings.leaderRules)
    }
}
