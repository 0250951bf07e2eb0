import TorcBase

/// What DUMP returns and RESTORE takes.
///
///     1   the type
///         the value
///     2   the RDB version, little endian
///     8   the CRC-64 of everything before it, little endian
package enum DumpPayload {
    private static let footerBytes: Int = 10

    package static func encode(_ value: RDBValue) -> [UInt8] {
        var writer: RDBWriter = RDBWriter()
        writer.write(value)
        writer.bytes.append(littleEndian: RDBVersion.written)
        writer.bytes.append(littleEndian: writer.bytes.withUnsafeBytes(CRC64.checksum))
        return writer.bytes
    }

    /// - Parameter bytesMax: bounds the size of the result plus all that is decompressed for it, and thereby the work.
    package static func decode(_ payload: UnsafeRawBufferPointer, bytesMax: Int) throws(RDBError) -> RDBValue {
        guard payload.count >= footerBytes,
            CRC64.checksum(of: UnsafeRawBufferPointer(rebasing: payload.dropLast(8)))
                == payload.littleEndian(at: payload.count - 8)
        else { throw .wrongChecksum }
        let body: UnsafeRawBufferPointer = UnsafeRawBufferPointer(rebasing: payload.dropLast(footerBytes))
        var reader: RDBReader = RDBReader(body, version: try RDBVersion(payload.littleEndian(at: body.count)), bytesMax: bytesMax)
        let value: RDBValue = try reader.value(ofType: reader.input.byte())
        guard reader.input.remaining == 0 else { throw .damaged("bytes follow the value") }
        return value
    }
}
