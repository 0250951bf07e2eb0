import TorcBase
import TorcModel

/// What a backup is of.
package struct BackupHead: Equatable, WireFormat {
    /// The ring's id.
    package let ring: String
    /// When it was begun.
    package let time: Timestamp
    /// How many slots follow.
    package let slots: UInt32
    /// What it leaves out is there; nil: it has all.
    package let older: BackupLink?

    init(ring: String, time: Timestamp, slots: UInt32, older: BackupLink? = nil) {
        self.ring = ring
        self.time = time
        self.slots = slots
        self.older = older
    }

    package func write(to writer: inout ByteWriter) {
        writer.write(ring)
        writer.write(time.milliseconds)
        writer.write(slots)
        if let older { writer.write(older) }
    }

    package init(from reader: inout ByteReader) throws(DecodeError) {
        ring = try reader.readString(max: 256)
        time = Timestamp(milliseconds: try reader.readUInt64())
        slots = try reader.readUInt32()
        older = reader.isAtEnd ? nil : try reader.read() as BackupLink
    }
}
