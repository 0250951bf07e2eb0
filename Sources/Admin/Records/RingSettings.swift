import TorcBase
import TorcModel

/// What all nodes of a ring go by, whatever their flags say.
///
/// They come from the ring's history (`RingHistory`): the latest that somebody has changed there hold. Every node keeps those that
/// it has heard of. They are wishes: what a slot's members are is decided by its own configurations.
package struct RingSettings: Equatable, Sendable {
    /// Who is to keep a slot, whatever the rules of placement say: first who should lead it. Others fill it up.
    package struct Pin: Hashable, Sendable {
        package let slot: Slot
        package let nodes: [NodeID]

        package init(slot: Slot, nodes: [NodeID]) {
            self.slot = slot
            self.nodes = nodes
        }
    }

    package static let pinsMax = 1_000
    package static let replicasMax = 7

    /// Of the change that made them.
    package internal(set) var number: UInt64
    /// How many nodes are to keep each key.
    package internal(set) var replicas: Int
    /// By slot, each once.
    package internal(set) var pins: [Pin]
    package internal(set) var layout: DatabaseLayout = .sharded
    package internal(set) var parameters: Parameters = Parameters()
    package internal(set) var leaderRules: LeaderRules = LeaderRules()

    /// The first settings of a new ring. Nil if both choices are the defaults: that ring has none until its history begins.
    package static func founding(replicas: Int, _ layout: DatabaseLayout, _ clusterCommands: ClusterCommands) -> RingSettings? {
        guard clusterCommands != .auto || layout != .sharded else { return nil }
        var settings: RingSettings = RingSettings(number: 1, replicas: replicas)
        settings.layout = layout
        guard clusterCommands != .auto else { return settings }
        settings.parameters.set(Parameter(.init(.clusterCommands), clusterCommands.number))
        return settings
    }

    /// True if something has changed since the founding, which takes change 1.
    package var areChanged: Bool { number > 1 }

    package init(number: UInt64, replicas: Int, pins: [Pin] = []) {
        self.number = number
        self.replicas = replicas
        self.pins = pins
    }

    func validate() throws(DecodeError) {
        guard number > 0, (1...Self.replicasMax).contains(replicas), zip(pins, pins.dropFirst()).allSatisfy({ $0.slot < $1.slot })
        else { throw .invalid("settings of the ring") }
    }
}

/// On disk: do not change it.
extension RingSettings: WireFormat {
    package func write(to writer: inout ByteWriter) {
        writer.write(number)
        writer.write(UInt8(clamping: replicas))
        writer.write(pins)
        writer.write(layout.code)
        writer.write(parameters)
        writer.write(leaderRules)
    }

    package init(from reader: inout ByteReader) throws(DecodeError) {
        number = try reader.readUInt64()
        replicas = Int(try reader.readUInt8())
        pins = try reader.readArray(elementBytesMin: Pin.wireBytesMin)
        layout = DatabaseLayout(code: try reader.readUInt8())
        parameters = try reader.read()
        leaderRules = try reader.read()
        try validate()
    }
}

extension RingSettings.Pin: WireFormat {
    static let wireBytesMin = 6

    package func write(to writer: inout ByteWriter) {
        writer.write(slot)
        writer.write(nodes)
    }
    package init(from reader: inout ByteReader) throws(DecodeError) {
        slot = try reader.read()
        nodes = try reader.readArray(elementBytesMin: 1)
        guard Set(nodes).count == nodes.count else { throw .invalid("pin") }
    }
}
