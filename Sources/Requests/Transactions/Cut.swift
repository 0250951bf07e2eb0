import TorcBase
import TorcModel

/// The line that a backup draws through all slots. A cross-slot transaction lies before it in every slot, or after it in every slot
/// (docs/design/backup.md).
package struct Cut: Equatable, Sendable {
    /// About the ring's time when the backup began, in milliseconds. A later cut has a higher number.
    package let number: UInt64
    /// The backup has finished this many slots, from slot 0 on.
    package var slotsDone: Int

    package init(number: UInt64, slotsDone: Int = 0) { (self.number, self.slotsDone) = (number, slotsDone) }

    package var isClosed: Bool { slotsDone >= Slot.count }
}

extension Cut: WireFormat {
    package static let wireBytes: Int = 10

    package func write(to writer: inout ByteWriter) {
        writer.write(number)
        writer.write(UInt16(clamping: slotsDone))
    }

    package init(from reader: inout ByteReader) throws(DecodeError) {
        try self.init(number: reader.readUInt64(), slotsDone: Int(reader.readUInt16()))
    }
}
