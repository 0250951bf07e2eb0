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
    /// Whether Redis 7 or later wrote it as the base file of an AOF. It is known from the first record on.
    package private(set) var isAOFBase: Bool = false
    /// How many of the keys so far Redis would never evict.
    package private(set) var protectedKeyCount: Int = 0
    private var templates: [UInt64: HashTemplate] = [:]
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
        // Valkey, too, gives a new encoding a new type, so its later versions are safe to try.
        version = try RDBVersion(magic == "VALKEY" ? RDBVersion.valkey : number)
        checksumBytes = number >= 5 ? 8 : 0
    }

    /// Finds a torn or changed file without decoding it. The buffer must end where the RDB data ends.
    /// - Parameter didRead: hears the offset behind each piece.
    /// - Returns: false if the file has no checksum.
    @discardableResult
    package func verifyChecksum(inPiecesOf pieceBytes: Int, _ didRead: (Int) -> Void) throws(RDBError) -> Bool {
        let end: Int = file.count - checksumBytes
        guard end > Self.headerBytes, file[end - 1] == RDBOpcode.end.rawValue else { throw .truncated }
        guard checksumBytes > 0, case let stored = file.littleEndian(at: end) as UInt64, stored != 0 else { return false }
        var checksum: UInt64 = 0
        for start in stride(from: 0, to: end, by: pieceBytes) {
            let piece: Range<Int> = start..<min(start + pieceBytes, end)
            checksum = CRC64.checksum(of: UnsafeRawBufferPointer(rebasing: file[piece]), after: checksum)
            didRead(piece.upperBound)
        }
        guard stored == checksum else { throw .wrongChecksum }
        return true
    }

    /// Goes back to an earlier `offset`. The database of the keys that follow is then undefined.
    package mutating func seek(to offset: Int) { self.offset = offset }

    /// - Returns: nil at the end of the RDB data. `offset` is then its length; the buffer may be longer.
    package mutating func next() throws(RDBError) -> RDBRecord? {
        var reader: RDBReader = RDBReader(
            UnsafeRawBufferPointer(rebasing: file[offset...]), version: version, bytesMax: valueBytesMax)
        reader.stringBytesMax = .max
        currentKey = nil
        let record: RDBRecord? = try record(from: &reader)
        offset += reader.input.offset
        return record
    }

    private mutating func record(from reader: inout RDBReader) throws(RDBError) -> RDBRecord? {
        var (expiry, hasMetadata): (UInt64?, Bool) = (nil, false)
        while true {
            let byte: UInt8 = try reader.input.byte()
            switch RDBOpcode(rawValue: byte) {
            case nil:
                if let key = try key(ofType: byte, expiry: expiry, hasMetadata: hasMetadata, from: &reader) { return .key(key) }
                (expiry, hasMetadata) = (nil, false)
            case .protectedKey:
                guard !version.isValkey else { throw .unsupported("records of RDB type \(byte)") }
                protectedKeyCount += 1
            case .hashTemplate:
                guard !version.isValkey else {
                    throw .unsupported("snapshots of a forkless sync, which have commands among their keys")
                }
                let id: UInt64 = try reader.number()
                templates[id] = try HashTemplate(from: &reader)
            case .keyMetadata:
                guard !version.isValkey else { throw .unsupported("snapshots from the middle of a slot migration") }
                try Self.skipKeyMetadata(in: &reader)
                hasMetadata = true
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
                if name.elementsEqual("aof-base".utf8) { isAOFBase = value.elementsEqual("1".utf8) }
            case .end:
                try reader.input.skip(checksumBytes)
                return nil
            }
        }
    }

    /// - Returns: nil for an empty collection. Old releases of Redis could save one, and Redis skips it.
    private mutating func key(ofType type: UInt8, expiry: UInt64?, hasMetadata: Bool, from reader: inout RDBReader)
        throws(RDBError) -> RDBKey?
    {
        // What follows an unknown byte may not be a name.
        guard let known = RDBType(rawValue: type) else { throw .unsupported("records of RDB type \(type)") }
        let name: [UInt8] = try reader.copyOfString()
        currentKey = name
        var content: RDBKey.Content
        switch known {
        case .module: content = .unsupported("values of the module type \(try Self.skipModuleValue(in: &reader))")
        default:
            reader.templates = templates
            do throws(RDBError) { content = .value(try reader.value(ofType: type)) } catch {
                if error == .emptyCollection { return nil }
                guard case .skipped(let what) = error else { throw error }
                content = .unsupported(what)
            }
        }
        if hasMetadata { content = .unsupported("keys with metadata of a module") }
        return RDBKey(database: database, name: name, expiry: expiry, content: content)
    }

    /// A count, and for each module four bytes and its items.
    private static func skipKeyMetadata(in reader: inout RDBReader) throws(RDBError) {
        for _ in 0..<(try reader.count()) {
            try reader.input.skip(4)
            try skipModuleItems(in: &reader)
        }
    }

    /// A module's id is followed by tagged items, and the tag 0.
    /// - Returns: the name in the id.
    private static func skipModuleValue(in reader: inout RDBReader) throws(RDBError) -> String {
        let name: String = RDBReader.moduleTypeName(try reader.number())
        try skipModuleItems(in: &reader)
        return name
    }

    private static func skipModuleItems(in reader: inout RDBReader) throws(RDBError) {
        while true {
            switch try reader.number() {
            case 0: return
            case 1, 2: _ = try reader.number()
            case 3: try reader.input.skip(4)
            case 4: try reader.input.skip(8)
            case 5: _ = try reader.string()
            default: throw .damaged("a module's value has an unknown item")
            }
        }
    }
}
