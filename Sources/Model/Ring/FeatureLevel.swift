/// What a release lets a whole ring do. A ring has the highest level that all its members have, and whatever needs more is refused
/// (`LevelGate`). `PeerFeatures`, by contrast, only decide which messages one link carries.
///
/// The numbers are stored in the ring's settings: do not change them.
package struct FeatureLevel: RawRepresentable, Comparable, Sendable {
    /// The first release, d7b7954.
    package static let one: FeatureLevel = FeatureLevel(rawValue: 1)
    /// 96abeb0: shared settings, scripts, databases, users, read replicas, SWAPDB.
    package static let two: FeatureLevel = FeatureLevel(rawValue: 2)
    /// 0.2.0: read leases.
    package static let three: FeatureLevel = FeatureLevel(rawValue: 3)
    /// Database 0 in one slot.
    package static let four: FeatureLevel = FeatureLevel(rawValue: 4)
    /// Large keys, values and commands, staged effects, flush markers, expiry of hash fields, the parameters of a database, and
    /// cross-slot transactions.
    package static let five: FeatureLevel = FeatureLevel(rawValue: 5)
    /// 0.3.0: shards of several slots, patches, paged strings, provisional responses, `cluster-commands`, and stored settings for
    /// SLOWLOG, LATENCY, ACL LOG and tracking.
    package static let six: FeatureLevel = FeatureLevel(rawValue: 6)

    /// 0.2.0. A node below it gets no link; stored settings may still record a lower level.
    package static let oldestPeer: FeatureLevel = five

    package let rawValue: UInt8

    package init(rawValue: UInt8) { self.rawValue = rawValue }

    /// The level of a node that announces `features`. All releases before 0.2.0 count as level one, since none gets a link.
    package init(of features: PeerFeatures) {
        self = !features.contains(.baseline) ? .one : features.contains(.clusterCommands) ? .six : .five
    }

    package static func < (left: FeatureLevel, right: FeatureLevel) -> Bool { left.rawValue < right.rawValue }
}
