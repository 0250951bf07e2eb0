import TorcBase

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
    static let bytesMax = 1024 * 1024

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

    /// - Throws: where it is none.
    package init(_ bytes: [UInt8]) throws(DecodeError) {
        var reader = ByteReader(bytes)
        number = try reader.readUInt64()
        replicas = Int(try reader.readUInt8())
        pins = try reader.readArray(elementBytesMin: Pin.wireBytesMin)
        // Settings that were stored by a release up to 0.3.0 may end before any of the following fields.
        let keyEvents: UInt16 = reader.isAtEnd ? 0 : try reader.readUInt16()
        // The byte before that of the leases is unused.
        let readLeases: Bool = reader.isAtEnd ? false : try reader.readUInt16() >> 8 != 0
        if !reader.isAtEnd { layout = DatabaseLayout(code: try reader.readUInt8()) }
        if !reader.isAtEnd { parameters = try reader.read() }
        if !reader.isAtEnd { leaderRules = try reader.read() }
        parameters.set(Parameter(.init(.keyEvents), UInt64(keyEvents)))
        parameters.set(Parameter(.init(.readLeases), readLeases ? 1 : 0))
        guard number > 0, (1...Self.replicasMax).contains(replicas), zip(pins, pins.dropFirst()).allSatisfy({ $0.slot < $1.slot })
        else { throw .invalid("settings of the ring") }
    }

    package var bytes: [UInt8] {
        var writer = ByteWriter()
        writer.write(number)
        writer.write(UInt8(clamping: replicas))
        writer.write(pins)
        writer.write(UInt16(clamping: parameters.value(of: .keyEvents)))
        writer.write(UInt8(0))
        writer.write(UInt8(clamping: parameters.value(of: .readLeases)))
        writer.write(layout.code)
        writer.write(parameters)
        writer.write(leaderRules)
        return writer.bytes
    }
}

/// As bytes with their count.
extension RingSettings: WireFormat {
    package func write(to writer: inout ByteWriter) { writer.write(bytes) }
    package init(from reader: inout ByteReader) throws(DecodeError) { try self.init(try reader.readBytes(max: Self.bytesMax)) }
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
