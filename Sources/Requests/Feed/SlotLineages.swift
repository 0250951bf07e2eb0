import TorcBase
import TorcModel

/// The `Lineage` of each slot's shard: the reply to `GET /cluster/lineages`.
package struct SlotLineages: Equatable, Sendable {
    private let lineages: [Lineage]
    /// For each slot, an index into `lineages`.
    private let indices: [UInt16]

    package init(_ lineages: [Lineage], indices: [UInt16]) { (self.lineages, self.indices) = (lineages, indices) }

    package subscript(slot: Slot) -> Lineage { lineages[Int(indices[slot.index])] }
}

extension SlotLineages: WireFormat {
    package func write(to writer: inout ByteWriter) {
        writer.write(lineages)
        for index in indices { writer.write(index) }
    }

    package init(from reader: inout ByteReader) throws(DecodeError) {
        let lineages: [Lineage] = try reader.readArray(elementBytesMin: 16)
        let indices: [UInt16] = try (0..<Slot.count).map { _ throws(DecodeError) in try reader.readUInt16() }
        guard indices.allSatisfy({ $0 < lineages.count }) else { throw .invalid("lineage of a slot") }
        self.init(lineages, indices: indices)
    }
}
