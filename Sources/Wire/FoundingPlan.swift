import TorcBase
import TorcModel

/// The nodes that found a ring together. Every node derives the same first configuration of every slot from it.
package struct FoundingPlan: Equatable, Sendable {
    /// The node that made the plan.
    package let founder: Member
    /// All founding nodes but readers, the founder included. Their incarnation is 0 until they join.
    package let records: [RingRecord]
    package let replicas: UInt8
    /// The digest of the founder's placement table. A node that computes another table must not use the plan.
    package let targetsDigest: UInt64

    package init(founder: Member, records: [RingRecord], replicas: UInt8, targetsDigest: UInt64) {
        self.founder = founder
        self.records = records
        self.replicas = replicas
        self.targetsDigest = targetsDigest
    }
}

extension FoundingPlan: WireFormat {
    package func write(to writer: inout ByteWriter) {
        writer.write(founder)
        writer.write(records)
        writer.write(replicas)
        writer.write(targetsDigest)
    }

    package init(from reader: inout ByteReader) throws(DecodeError) {
        founder = try reader.read()
        records = try reader.readArray(elementBytesMin: RingRecord.wireBytesMin)
        replicas = try reader.readUInt8()
        targetsDigest = try reader.readUInt64()
    }
}
