import TorcBase
import TorcModel

/// The entry that says which cuts a slot has passed: it has changes that come after every `Cut` up to `number`. The number only grows.
///
/// Its value is on disk, do not change it: the number (8), then `forbidsSnapshot` (1), then 1 if it `isFinal`, 2 if it
/// `isAmidFlush` or else 0, then the `lineage`. Before data format 18 a mark had no lineage, and no 0 in front of it.
package struct CutMark: Equatable, Sendable {
    package let number: UInt64
    /// True if the other slots of the same change may lie before the cuts that this mark passes.
    package let forbidsSnapshot: Bool
    /// True if no write can follow, since the ring is `StandbyMode.frozen`.
    package let isFinal: Bool
    /// True if a marker hides keys of database 0 in one of several shards. A follower learns of those only as they are deleted.
    package var isAmidFlush: Bool = false
    package var lineage: Lineage = Lineage()

    package init(number: UInt64, forbidsSnapshot: Bool = false, isFinal: Bool = false) {
        (self.number, self.forbidsSnapshot, self.isFinal) = (number, forbidsSnapshot, isFinal)
    }

    package init?(_ value: some Collection<UInt8>) {
        var reader: ByteReader = ByteReader(Array(value))
        guard let number = try? reader.readUInt64(), let forbidsSnapshot = try? reader.readBool() else { return nil }
        let kind: UInt8? = try? reader.readUInt8()
        self.init(number: number, forbidsSnapshot: forbidsSnapshot, isFinal: kind == 1)
        (isAmidFlush, lineage) = (kind == 2, (try? reader.read()) ?? Lineage())
    }

    package static func name(in slot: Slot) -> [UInt8] { Space.cutMark.name(of: [], in: slot) }

    package func write(to writer: inout ByteWriter) {
        writer.write(number)
        writer.write(forbidsSnapshot)
        writer.write(UInt8(isFinal ? 1 : isAmidFlush ? 2 : 0))
        writer.write(lineage)
    }
}
