import TorcBase

/// What DUMP returns and RESTORE takes.
///
///     1   the type
///         the value
///     2   the RDB version, little endian
///     8   the CRC-64 of everything before it, little endian
package enum DumpPayload {
    static let footerBytes: Int = 10

    package static func encode(_ value: RDBValue) -> [UInt8] {
        let version: UInt16 = if case .expiringHash = value { RDBVersion.withFieldExpiry } else { RDBVersion.written }
        return encode(version: version) { $0.write(value) }
    }

    /// For Redis 5 to 6.2, whose streams have no counters.
    /// - Precondition: no field expires.
    package static func encode(forRedis6 value: RDBValue) -> [UInt8] {
        encode(version: RDBVersion.beforeCounters) { writer in
            if case .stream(let stream) = value { writer.write(stream: stream, as: .stream) } else { writer.write(value) }
        }
    }

    package static func encode(libraries: [[UInt8]]) -> [UInt8] {
        encode(version: RDBVersion.written) { writer in
            for text in libraries {
                writer.bytes.append(RDBOpcode.library.rawValue)
                writer.write(string: text)
            }
        }
    }

    private static func encode(version: UInt16, with write: (inout RDBWriter) -> Void) -> [UInt8] {
        var writer: RDBWriter = RDBWriter()
        write(&writer)
        writer.bytes.append(littleEndian: version)
        writer.bytes.append(littleEndian: writer.bytes.withUnsafeBytes(CRC64.checksum(of:)))
        return writer.bytes
    }

    /// - Parameter bytesMax: bounds the size of the result plus all that is decompressed for it, and thereby the work.
    package static func decode(_ payload: UnsafeRawBufferPointer, bytesMax: Int) throws(RDBError) -> RDBValue {
        try decode(payload, bytesMax: bytesMax, stringBytesMax: Limits.valueBytesMax)
    }

    private static func decode(_ payload: UnsafeRawBufferPointer, bytesMax: Int, stringBytesMax: Int) throws(RDBError) -> RDBValue
    {
        var reader: RDBReader = try reader(of: payload, bytesMax: bytesMax)
        reader.stringBytesMax = stringBytesMax
        var type: UInt8 = try reader.input.byte()
        if type == RDBOpcode.protectedKey.rawValue { type = try reader.input.byte() }
        let value: RDBValue
        do throws(RDBError) { value = try reader.value(ofType: type) } catch {
            if case .skipped(let what) = error { throw .unsupported(what) }
            throw error
        }
        guard reader.input.remaining == 0 else { throw .damaged("bytes follow the value") }
        return value
    }

    /// As `decode`, but takes strings of any length, so that the caller can say which key has one.
    package static func decode(anyLength payload: [UInt8], bytesMax: Int) throws(RDBError) -> RDBValue {
        try payload.withUnsafeBufferPointer { bytes throws(RDBError) in
            try decode(UnsafeRawBufferPointer(bytes), bytesMax: bytesMax, stringBytesMax: .max)
        }
    }

    package static func decode(libraries payload: [UInt8], bytesMax: Int) throws(RDBError) -> [[UInt8]] {
        try payload.withUnsafeBytes { bytes in Result { () throws(RDBError) in try libraries(in: bytes, bytesMax: bytesMax) } }
            .get()
    }

    private static func libraries(in payload: UnsafeRawBufferPointer, bytesMax: Int) throws(RDBError) -> [[UInt8]] {
        var reader: RDBReader = try reader(of: payload, bytesMax: bytesMax)
        var texts: [[UInt8]] = []
        while reader.input.remaining > 0 {
            guard try reader.input.byte() == RDBOpcode.library.rawValue else { throw .damaged("given type is not a function") }
            texts.append(try reader.copyOfString())
        }
        return texts
    }

    private static func reader(of payload: UnsafeRawBufferPointer, bytesMax: Int) throws(RDBError) -> RDBReader {
        guard payload.count >= footerBytes,
            CRC64.checksum(of: UnsafeRawBufferPointer(rebasing: payload.dropLast(8)))
                == payload.littleEndian(at: payload.count - 8)
        else { throw .wrongChecksum }
        let body: UnsafeRawBufferPointer = UnsafeRawBufferPointer(rebasing: payload.dropLast(footerBytes))
        return RDBReader(body, version: try RDBVersion(payload.littleEndian(at: body.count)), bytesMax: bytesMax)
    }
}
