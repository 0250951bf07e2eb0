import TorcBase

/// One entry of an `EntryRun` or of a table, where it lies: valid only while that is.
///
/// Invariants: the key has at most `Limits.nameBytesMax`; a digest is that of `sharedValue`, or else lies before the value as it is written.
package struct EntryView {
    @usableFromInline let keyStart: UnsafeRawPointer
    @usableFromInline let valueStart: UnsafeRawPointer
    @usableFromInline let shape: EntryShape
    package let version: Version
    package let timestamp: Timestamp
    @usableFromInline let expiryMilliseconds: UInt64
    @usableFromInline let sharedValue: UnsafePointer<Content>?

    @inlinable @inline(__always)
    init(
        _ key: UnsafeRawBufferPointer, _ value: UnsafeRawBufferPointer, _ version: Version, _ timestamp: Timestamp,
        _ expiry: Timestamp?, hasDigest: Bool, isCollection: Bool, shared: UnsafePointer<Content>?
    ) {
        keyStart = key.baseAddress ?? Self.nowhere
        valueStart = value.baseAddress ?? Self.nowhere
        shape = EntryShape(
            keyCount: key.count, valueCount: value.count, expires: expiry != nil, hasDigest: hasDigest, isCollection: isCollection
        )
        self.version = version
        self.timestamp = timestamp
        expiryMilliseconds = expiry?.milliseconds ?? 0
        sharedValue = shared
    }

    /// Of a value without a digest. It computes nothing, so that other modules inline it.
    /// - Parameter expiryMilliseconds: count only where `shape` says that it expires.
    @inlinable package init(
        key: UnsafeRawPointer, value: UnsafeRawPointer, _ shape: EntryShape, version: Version, timestamp: Timestamp,
        expiryMilliseconds: UInt64
    ) {
        (keyStart, valueStart, sharedValue) = (key, value, nil)
        self.shape = shape
        self.version = version
        self.timestamp = timestamp
        self.expiryMilliseconds = expiryMilliseconds
    }

    /// Where no bytes begin. With an address for all nobody has to ask whether there is one.
    @inlinable package static var nowhere: UnsafeRawPointer { UnsafeRawPointer(bitPattern: 1 << 12).unsafelyUnwrapped }

    package init(
        key: UnsafeRawBufferPointer, sharing content: UnsafePointer<Content>, version: Version, timestamp: Timestamp,
        expiry: Timestamp?
    ) {
        self.init(
            key, content.pointee.bytes.withUnsafeBytes { $0 }, version, timestamp, expiry,
            hasDigest: content.pointee.digest != nil,
            isCollection: content.pointee.isCollection, shared: content)
    }

    /// - Parameter record: of the form of an entry; nil where it is not exactly one.
    package init?(key: UnsafeRawBufferPointer, record: UnsafeRawBufferPointer) {
        guard key.count <= Limits.nameBytesMax, EntryHead.recordBytes(record) == record.count else { return nil }
        self.init(key: key, wellFormed: record)
    }

    /// - Parameter record: known to be exactly an entry.
    @inline(__always)
    package init(key: UnsafeRawBufferPointer, wellFormed record: UnsafeRawBufferPointer) {
        let head = EntryHead(flags: record[EntryHead.flagsPlace])
        self.init(
            key, UnsafeRawBufferPointer(rebasing: record[head.bytes...]), Version(rawValue: record.littleEndian(at: 0)),
            Timestamp(milliseconds: record.littleEndian(at: 8)),
            head.expires ? Timestamp(milliseconds: record.littleEndian(at: EntryHead.expiryStart)) : nil,
            hasDigest: head.hasDigest, isCollection: head.isCollection, shared: nil)
    }

    /// The bytes of the shortest.
    static let bytesMin = 25

    @inlinable package var key: UnsafeRawBufferPointer { UnsafeRawBufferPointer(start: keyStart, count: shape.keyCount) }
    @inlinable package var value: UnsafeRawBufferPointer { UnsafeRawBufferPointer(start: valueStart, count: shape.valueCount) }
    @inlinable package var expiry: Timestamp? { shape.expires ? Timestamp(milliseconds: expiryMilliseconds) : nil }
    @inlinable package var isCollection: Bool { shape.isCollection }
    @inlinable package var hasDigest: Bool { shape.hasDigest }
    @inlinable package var digest: ContentDigest? { hasDigest ? Self.digest(of: sharedValue, orBefore: valueStart) : nil }

    @usableFromInline @inline(never)
    static func digest(of shared: UnsafePointer<Content>?, orBefore value: UnsafeRawPointer) -> ContentDigest? {
        if let shared { return shared.pointee.digest }
        let bytes = UnsafeRawBufferPointer(start: value - EntryHead.digestToValueBytes, count: 16)
        return ContentDigest(high: bytes.littleEndian(at: 0), low: bytes.littleEndian(at: 8))
    }

    /// The value, where others may have it too; nil: to have it is to copy it.
    package var shared: [UInt8]? { sharedValue?.pointee.bytes }
    package var content: Content {
        sharedValue?.pointee ?? (isCollection ? .collection(Array(value)) : Content(Array(value), digest: digest))
    }

    package var entry: Entry { Entry(content, version: version, timestamp: timestamp, expiry: expiry) }

    package func isExpired(at now: Timestamp) -> Bool { expiry.map { $0 <= now } ?? false }

    // MARK: As it is written

    @inlinable package var recordBytes: Int { headBytes + value.count }
    /// What of it comes before the value.
    @inlinable package var headBytes: Int { EntryHead(expires: shape.expires, hasDigest: hasDigest).bytes }

    /// Writes exactly `headBytes` bytes.
    @inlinable @inline(__always)
    package func writeHead(to start: UnsafeMutableRawPointer) {
        EntryHead.write(version, timestamp, expiry, digest, valueBytes: value.count, isCollection: isCollection, to: start)
    }

    /// Writes exactly `recordBytes` bytes.
    @inlinable @inline(__always)
    package func writeRecord(to start: UnsafeMutableRawPointer) {
        writeHead(to: start)
        (start + headBytes).copyMemory(from: valueStart, byteCount: value.count)
    }

    /// Calls `body` with the record in one piece.
    package func withRecord(_ body: (UnsafeRawBufferPointer) -> Void) {
        withUnsafeTemporaryAllocation(byteCount: recordBytes, alignment: 1) { whole in
            if let base = whole.baseAddress { writeRecord(to: base) }
            body(UnsafeRawBufferPointer(whole))
        }
    }

    /// What begins at `offset`, which moves on to what follows; nil: that is no entry, or there is nothing.
    static func next(in buffer: UnsafeRawBufferPointer, at offset: inout Int) -> EntryView? {
        guard buffer.count - offset >= bytesMin else { return nil }
        let keyCount = Int(buffer.littleEndian(at: offset) as UInt32)
        let start = offset + 4 + keyCount
        guard keyCount <= Limits.nameBytesMax, start < buffer.count,
            let count = EntryHead.recordBytes(UnsafeRawBufferPointer(rebasing: buffer[start...]))
        else { return nil }
        defer { offset = start + count }
        return EntryView(
            key: UnsafeRawBufferPointer(rebasing: buffer[(offset + 4)..<start]),
            wellFormed: UnsafeRawBufferPointer(rebasing: buffer[start..<(start + count)]))
    }
}
