import TorcBase

/// Reads the changes of a `LogEntry` from its wire format, without copying any value. The bytes may be damaged.
package struct EncodedLogEntry {
    package typealias Bytes = UnsafeRawBufferPointer

    package static var nameBufferBytes: Int { CompactChanges.sharedNameBytesMax }

    package let version: Version
    package let timestamp: Timestamp
    private let bytes: Bytes
    private var offset: Int = 32
    /// Nil if each change names its own key.
    private var key: Bytes?
    private var changesLeft: Int = 1
    private var compact: CompactChanges.Reader?

    /// - Parameter nameBuffer: has room for `nameBufferBytes`.
    package init(_ bytes: Bytes, nameBuffer: UnsafeMutableRawBufferPointer) throws(DecodeError) {
        guard bytes.count >= LogEntry.wireBytesMin else { throw .truncated }
        self.bytes = bytes
        version = Version(rawValue: bytes.littleEndian(at: 0))
        timestamp = Timestamp(milliseconds: bytes.littleEndian(at: 24))
        key = try readField()
        guard offset < bytes.count else { throw .truncated }
        if bytes[offset] == PackedChanges.Kind.compact.rawValue {
            (compact, changesLeft) = (try CompactChanges.Reader(bytes, at: offset, name: nameBuffer), 0)
        }
        guard bytes[offset] == PackedChanges.Kind.several.rawValue else { return }
        offset += 1
        (key, changesLeft) = (nil, Int(try read(UInt32.self)))
    }

    /// The next record that is set, patched or deleted, with the digest of a large value. It is valid until the next call. Nil at the end.
    package mutating func next() throws(DecodeError) -> (change: ChangeView, digest: ContentDigest?)? {
        while let change = try compact?.next() {
            if change.isChange { return (change, nil) }
        }
        while changesLeft > 0 {
            changesLeft -= 1
            var change: ChangeView = ChangeView(key: try readKey())
            var kind: PackedChanges.Kind = try readKind()
            if kind == .inSlot {
                guard let slot = Slot(Int(try read(UInt16.self))) else { throw .invalid("slot") }
                (change.slot, kind) = (slot, try readKind())
            }
            switch kind {
            case .nothing: continue
            case .delete: return (change, nil)
            case .several, .inSlot, .compact: throw .invalid("change")
            case .set, .setDigested, .setCollection, .patch, .patchCollection:
                if try read(UInt8.self) != 0 { change.expiry = Timestamp(milliseconds: try read(UInt64.self)) }
                let digest: ContentDigest? =
                    kind == .setDigested ? ContentDigest(high: try read(UInt64.self), low: try read(UInt64.self)) : nil
                (change.value, change.isCollection, change.isPatch) = (try readField(), kind.isOfCollection, kind.isPatch)
                return (change, digest)
            }
        }
        return nil
    }

    /// Writes `LogEntry.remembered`.
    /// - Precondition: `next` has returned nil.
    package func writeRemembered(to writer: inout ByteWriter) {
        let request: RequestID = RequestID(origin: bytes.littleEndian(at: 8), number: bytes.littleEndian(at: 16)).general
        writer.pack(count: 32) { target in
            target.pack(request.origin)
            target.pack(request.number)
            target.pack(version.rawValue)
            target.pack(timestamp.milliseconds)
        }
        writer.writeRaw(Bytes(rebasing: bytes[(compact?.offset ?? offset)...]))
    }

    private mutating func readKey() throws(DecodeError) -> Bytes {
        if let key { return key }
        return try readField()
    }

    private mutating func readKind() throws(DecodeError) -> PackedChanges.Kind {
        guard let kind = PackedChanges.Kind(rawValue: try read(UInt8.self)) else { throw .invalid("change") }
        return kind
    }

    @inline(__always)
    private mutating func read<Number: FixedWidthInteger & BitwiseCopyable>(_: Number.Type) throws(DecodeError) -> Number {
        guard bytes.count - offset >= MemoryLayout<Number>.size else { throw .truncated }
        defer { offset += MemoryLayout<Number>.size }
        return Number(littleEndian: bytes.loadUnaligned(fromByteOffset: offset, as: Number.self))
    }

    private mutating func readField() throws(DecodeError) -> Bytes {
        let count: Int = Int(try read(UInt32.self))
        guard bytes.count - offset >= count else { throw .truncated }
        defer { offset += count }
        return Bytes(rebasing: bytes[offset..<(offset + count)])
    }
}
