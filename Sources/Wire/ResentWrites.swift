import TorcBase
import TorcModel

/// The writes that a connection had open when their leader or the link to it was lost. The coordinator sends this list ahead of them.
/// It replaces the lane's earlier list, and an empty one ends it.
package struct ResentWrites: Equatable, Sendable {
    package struct Write: Equatable, Sendable {
        /// The coordinator's number, which gives the connection's order.
        package let number: UInt64
        package let id: RequestID
        /// The slot whose writes it is ordered with, or nil if it was sent while the ring was one shard.
        package let slot: Slot?

        package init(number: UInt64, id: RequestID, slot: Slot?) { (self.number, self.id, self.slot) = (number, id, slot) }
    }

    package let lane: Lane
    /// By ascending number.
    package let writes: [Write]

    package init(lane: Lane, writes: [Write]) { (self.lane, self.writes) = (lane, writes) }
}

extension ResentWrites: WireFormat {
    package func write(to writer: inout ByteWriter) {
        writer.write(lane.packed(with: 0))
        writer.write(writes)
    }

    package init(from reader: inout ByteReader) throws(DecodeError) {
        lane = Lane.unpack(try reader.readUInt64()).lane
        writes = try reader.readArray(elementBytesMin: 25)
    }
}

extension ResentWrites.Write: WireFormat {
    package func write(to writer: inout ByteWriter) {
        writer.write(number)
        writer.write(id)
        writer.write(slot != nil)
        if let slot { writer.write(slot) }
    }

    package init(from reader: inout ByteReader) throws(DecodeError) {
        (number, id) = try (reader.readUInt64(), reader.read())
        slot = try reader.readBool() ? try reader.read() as Slot : nil
    }
}
