/// What a node understands beyond the words that every node of this version of the protocol knows. Each side of a
/// connection says its own in the handshake; a word that belongs to a feature is sent only to who has it, so nodes of
/// neighbouring releases form one ring.
package struct PeerFeatures: OptionSet, Hashable, Sendable {
    package let rawValue: UInt64

    package init(rawValue: UInt64) { self.rawValue = rawValue }

    // The bits are on the wire: do not change them.

    /// What 0.2.0 announces, and so every linked peer. Nodes of 0.2.0 still test these bits one by one: never reuse any.
    package static let baseline: PeerFeatures = PeerFeatures(rawValue: 0x1_7FAF_FFFF)

    /// A role, not a capability: the sender is a gateway.
    package static let isGateway: PeerFeatures = PeerFeatures(rawValue: 1 << 31)

    /// Everything that needs `FeatureLevel.six`.
    package static let clusterCommands: PeerFeatures = PeerFeatures(rawValue: 1 << 33)

    package static let healthProbes: PeerFeatures = PeerFeatures(rawValue: 1 << 34)

    /// What a gateway of this program announces.
    package static let ofGateway: PeerFeatures = own.union(.isGateway)

    /// All that this program understands.
    package static let own: PeerFeatures = [.baseline, .clusterCommands, .healthProbes]
}
