import TorcAdmin
import TorcBase
import TorcModel

/// What a node kept of its ring in a data format before 18 (docs/design/storage.md#migration). The node's first save replaces it.
extension RingMemory {
    private static let earlierFormat: UInt8 = 1

    static func needsMigration(_ bytes: [UInt8]) -> Bool { bytes.first == earlierFormat }

    /// That form ends after the last part that the node knew.
    init(migrating bytes: [UInt8]) throws(DecodeError) {
        var reader: ByteReader = ByteReader(bytes)
        _ = try reader.readUInt8()
        let replicas: Int = Int(try reader.readUInt8())
        let records: [RingRecord] = try reader.readArray(elementBytesMin: RingRecord.wireBytesMin)
        let history: DiskHistory? = reader.isAtEnd ? nil : try reader.read()
        let settings: [UInt8] = reader.isAtEnd ? [] : try reader.readBytes(max: bytes.count)
        try self.init(
            replicas: replicas, records: records, history: history,
            settings: settings.isEmpty ? nil : RingSettings(migrating: settings), users: reader.isAtEnd ? nil : reader.read())
    }
}
