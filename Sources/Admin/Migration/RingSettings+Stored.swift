import TorcBase
import TorcModel

extension RingSettings {
    /// Reads the settings of a data format before 18 (docs/design/storage.md#migration). Each release added fields at their end, and two
    /// parameters had fields of their own.
    package init(migrating bytes: [UInt8]) throws(DecodeError) {
        var reader: ByteReader = ByteReader(bytes)
        try self.init(
            number: reader.readUInt64(), replicas: Int(reader.readUInt8()),
            pins: reader.readArray(elementBytesMin: Pin.wireBytesMin))
        let keyEvents: UInt16 = reader.isAtEnd ? 0 : try reader.readUInt16()
        // The low byte was the feature level.
        let readLeases: Bool = reader.isAtEnd ? false : try reader.readUInt16() >> 8 != 0
        if !reader.isAtEnd { layout = DatabaseLayout(code: try reader.readUInt8()) }
        if !reader.isAtEnd { parameters = try reader.read() }
        if !reader.isAtEnd { leaderRules = try reader.read() }
        parameters.set(Parameter(.init(.keyEvents), UInt64(keyEvents)))
        parameters.set(Parameter(.init(.readLeases), readLeases ? 1 : 0))
        try validate()
    }
}
