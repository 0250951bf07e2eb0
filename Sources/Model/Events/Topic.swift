import TorcBase

/// What a client subscribes to: a channel, a pattern of channels, or a sharded channel. The three have names of their own.
package struct Topic: Hashable, Sendable {
    /// The numbers are on the wire: do not change them.
    package enum Kind: UInt8, Sendable { case channel = 0, pattern = 1, shard = 2, monitor = 3, changes = 4 }

    /// The lines of MONITOR, as nodes publish them to each other. No client can name it.
    package static var monitor: Topic { Topic(.monitor, []) }

    /// The names of changed keys, for nodes whose clients keep caches. No client can name it.
    package static var changes: Topic { Topic(.changes, []) }

    /// The channel of the longest key's events has room.
    package static let nameBytesMax = Limits.keyBytesMax + 64

    package let kind: Kind
    package let name: [UInt8]

    package init(_ kind: Kind, _ name: [UInt8]) {
        self.kind = kind
        self.name = name
    }

    /// About what it takes to keep one.
    package var size: Int { name.count + 64 }

    /// Whether this pattern takes a channel in. As in Redis not even `*` matches the empty name.
    package func matches(_ channel: Topic) -> Bool { channel.name.isEmpty ? name.isEmpty : Glob.matches(name, channel.name) }

    /// An array would be hashed byte by byte.
    package func hash(into hasher: inout Hasher) { name.withUnsafeBytes { hasher.combine(bytes: $0) } }
}

extension Topic: WireFormat {
    package func write(to writer: inout ByteWriter) {
        writer.write(kind.rawValue)
        writer.write(name)
    }

    package init(from reader: inout ByteReader) throws(DecodeError) {
        guard let kind = Kind(rawValue: try reader.readUInt8()) else { throw .invalid("topic") }
        self.init(kind, try reader.readBytes(max: Self.nameBytesMax))
    }
}
