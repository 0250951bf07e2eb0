import TorcBase
import TorcModel

/// Part of the byte stream from one gateway to another, with an acknowledgement of the opposite direction.
package struct TunnelSegment: Equatable, Sendable {
    package static let bytesMax: Int = 64 * 1024

    package let source: NodeID
    package let destination: NodeID
    /// Rises whenever one end starts the tunnel again. Offsets count from the start of a generation.
    package let generation: UInt64
    /// How many bytes the source has received.
    package let acknowledged: UInt64
    /// Of the first of `bytes` in the source's stream.
    package let offset: UInt64
    /// Empty in a bare acknowledgement.
    package let bytes: [UInt8]

    package init(
        from source: NodeID, to destination: NodeID, generation: UInt64, acknowledged: UInt64, offset: UInt64, bytes: [UInt8]
    ) {
        self.source = source
        self.destination = destination
        self.generation = generation
        self.acknowledged = acknowledged
        self.offset = offset
        self.bytes = bytes
    }
}

extension TunnelSegment: WireFormat {
    package func write(to writer: inout ByteWriter) {
        writer.write(source)
        writer.write(destination)
        writer.write(generation)
        writer.write(acknowledged)
        writer.write(offset)
        writer.write(bytes)
    }

    package init(from reader: inout ByteReader) throws(DecodeError) {
        source = try reader.read()
        destination = try reader.read()
        generation = try reader.readUInt64()
        acknowledged = try reader.readUInt64()
        offset = try reader.readUInt64()
        bytes = try reader.readBytes(max: Self.bytesMax)
    }
}
