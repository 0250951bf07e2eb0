import TorcBase

/// Reads the records of an RDB file from a buffer that it does not own.
///
///     9   REDIS and four digits of the version, or VALKEY and three
///         records: an `RDBOpcode` with its data, or a type with a key's name and value
///     1   `RDBOpcode.end`
///     8   from version 5 on: the CRC-64 of everything before it, or 0 if checksums were turned off
package struct RDBFileReader {
    private static let headerBytes: Int = 9

    /// How many bytes have been read.
    package private(set) var offset: Int = headerBytes
    /// The name of the key that is being read, for the report of an error.
    package private(set) var currentKey: [UInt8]?
    package private(set) var database: Int = 0
    /// The database that the replication stream had selected when the snapshot was made, once that has been read.
    package private(set) var streamDatabase: Int?
    private let file: UnsafeRawBufferPointer
    private let version: RDBVersion
    private let checksumBytes: Int
    private let valueBytesMax: Int

    /// - Parameter valueBytesMax: bounds the memory for one record.
    package init(_ file: UnsafeRawBufferPointer, valueBytesMax: Int) throws(RDBError) {
        guard file.count >= Self.headerBytes, let magic = ["REDIS", "VALKEY"].first(where: { file.starts(with: $0.utf8) }),
            let number = UInt16(String(decoding: file[magic.utf8.count..<Self.headerBytes], as: UTF8.self))
        else { throw .damaged("it does not begin as an RDB file does") }
        (self.file, self.valueBytesMax) = (file, valueBytesMax)
        version = try RDBVersion(number)
        checksumBytes = number >= 5 ? 8 : 0
    }

    /// Finds a torn or changed file without decoding it.
    /// - Parameter didRead: hears the offset behind each piece.
    package func verifyChecksum(inPiecesOf pieceBytes: Int, _ didRead: (Int) -> Void) throws(RDBError) {
        let end: Int = file.count - checksumBytes
        guard end > Self.headerBytes, file[end - 1] == RDBOpcode.end.rawValue else { throw .truncated }
        guard checksumBytes > 0, case let stored = file.littleEndian(at: end) as UInt64, stored != 0 else { return }
        var checksum: UInt64 = 0
        for start in stride(from: 0, to: end, by: pieceBytes) {
            let piece: Range<Int> = start..<min(start + pieceBytes, end)
            checksum = CRC64.checksum(of: UnsafeRawBufferPointer(rebasing: file[piece]), after: checksum)
            didRead(piece.upperBound)
        }
        guard stored == checksum else { throw .wrongChecksum }
    }

    /// - Returns: nil at the end of the file.
    package mutating func next() throws(RDBError) -> RDBRecord? {
        var reader: RDBReader = RDBReader(
            UnsafeRawBufferPointer(rebasing: file[offset...]), version: version, bytesMax: valueBytesMax)
        reader.stringBytesMax = .max
        currentKey = nil
        guard let record = try record(from: &reader) else { return nil }
        offset += reader.input.offset
        return record
    }

    private mutating func record(from reader: inout RDBReader) throws(RDBError) -> RDBRecord? {
        var expiry: UInt64?
        while true {
            let byte: UInt8 = try reader.input.byte()
            switch RDBOpcode(rawValue: byte) {
            case nil: return .key(try key(ofType: byte, expiry: expiry, from: &reader))
            case .library: return .library(try reader.copyOfString())
            case .moduleData: return .moduleData(try Self.skipModuleValue(in: &reader))
            case .expiryInMilliseconds: expiry = UInt64(clamping: try reader.input.littleEndian(Int64.self))
            case .expiryInSeconds: expiry = UInt64(clamping: try reader.input.littleEndian(Int32.self)) * 1_000
            case .database: database = Int(clamping: try reader.number())
            case .frequency: try reader.input.skip(1)
            case .idleTime: _ = try reader.number()
            case .databaseSizes: for _ in 0..<2 { _ = try reader.number() }
            case .slotSizes: for _ in 0..<3 { _ = try reader.number() }
            case .property:
                let (name, value): ([UInt8], [UInt8]) = (try reader.copyOfString(), try reader.copyOfString())
                if name.elementsEqual("repl-stream-db".utf8) { streamDatabase = Int(String(decoding: value, as: UTF8.self)) }
            case .end:
                guard reader.input.remaining >= checksumBytes else { throw .truncated }
                guard reader.input.remaining == checksumBytes else { throw .damaged("bytes follow its end") }
                return nil
            }
        }
    }

    private mutating func key(ofType type: UInt8, expiry: UInt64?, from reader: inout RDBReader) throws(RDBError) -> RDBKey {
        // What follows an unknown byte may not be a name.
        guard let known = RDBType(rawValue: type), known != .keyMetadata else {
            throw .unsupported(
                type == RDBType.keyMetadata.rawValue ? "keys with metadata of a module" : "records of RDB type \(type)")
        }
        let name: [UInt8] = try reader.copyOfString()
        currentKey = name
        let content: RDBKey.Content =
            known == .module
            ? .unsupported("values of the module type \(try Self.skipModuleValue(in: &reader))")
            : .value(try reader.value(ofType: type))
        return RDBKey(database: database, name: name, expiry: expiry, content: content)
    }

    /// A module's id is followed by tagged items, and the tag 0.
    /// - Returns: the name in the id.
    private static func skipModuleValue(in reader: inout RDBReader) throws(RDBError) -> String {
        let name: String = RDBReader.moduleTypeName(try reader.number())
        while true {
            switch try reader.number() {
            case 0: return name
            case 1, 2: _ = try reader.number()
            case 3: try reader.input.skip(4)
            case 4: try reader.input.skip(8)
            case 5: _ = try reader.string()
            default: throw .damaged("a module's value has an unknown item")
            }
        }
    }
}
