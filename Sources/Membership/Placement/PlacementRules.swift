import TorcModel

/// The ring settings that affect placement.
package struct PlacementRules: Hashable, Sendable {
    /// How many nodes are to keep each slot.
    package let replicas: Int
    package let pins: [RingSettings.Pin]

    /// If true, all slots get the nodes of the first.
    package let isOneShard: Bool

    package init(replicas: Int, pins: [RingSettings.Pin] = [], isOneShard: Bool = false) {
        self.isOneShard = isOneShard
        self.replicas = replicas
        self.pins = pins
    }

    package init?(_ settings: RingSettings?) {
        guard let settings else { return nil }
        self.init(replicas: settings.replicas, pins: settings.pins, isOneShard: settings.layout == .oneShard)
    }
}
