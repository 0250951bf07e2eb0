import TorcAdmin
import TorcModel
import TorcReplication

/// The node's flags and the ring's settings, as this node last heard them.
final class ServingConfiguration {
    let settings: ServingSettings
    var parameters: Parameters = Parameters() { didSet { isStandby = parameters.isStandby } }
    var layout: DatabaseLayout = .auto
    /// A copy of the setting, for the paths that every write takes.
    private(set) var isStandby: Bool = false
    private let replicator: Replicator

    init(_ replicator: Replicator, _ settings: ServingSettings) { (self.replicator, self.settings) = (replicator, settings) }

    /// True if all slots share a log, as far as this node knows.
    var isOneShard: Bool { layout == .oneShard || replicator.configurations.shards.count == 1 && replicator.knowsAllShards }
}
