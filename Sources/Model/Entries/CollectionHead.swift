/// How the entry under the key of a collection begins: all that replication and the commands on any key know of one. What follows is the
/// matter of its type (docs/design/collections.md). It is on disk: do not change it.
///
///     0    type in bits 0 to 2, encoding in bits 3 and 4, bit 5: fields expire, bit 7: it has pages; then, if it has:
///     1    their id, 12 bytes
///     13   what they take together, 8
///
/// With bit 5 the last 8 bytes of the entry are the time at which its first field expires.
///
/// Invariants: the whole entry has less than `Limits.largeValueBytes`; the id stands nowhere else in it and in no page, so a copy of a
/// collection is its entries under another id.
package struct CollectionHead: Equatable, Sendable {
    package enum Kind: UInt8, Sendable, CaseIterable {
        case list = 1
        case set, zset, hash, stream
        /// A long string in pages.
        case string
    }

    /// What Redis would have chosen, for OBJECT ENCODING.
    package enum Encoding: UInt8, Sendable { case small, large }

    package var kind: Kind
    package var encoding: Encoding
    /// Nil: it is this one entry.
    package var id: CollectionID?
    package var pageBytes: UInt64
    package var hasExpiringFields: Bool = false

    @inlinable package static var expiringFieldsBit: UInt8 { 0x20 }

    /// - Parameter value: the whole entry of a collection.
    @inlinable package static func isString(_ value: UnsafeRawBufferPointer) -> Bool {
        value.first.map { $0 & 7 == Kind.string.rawValue } ?? false
    }

    /// When the first field of a hash expires; nil if none does.
    /// - Parameter value: the whole entry of a collection.
    @inlinable package static func fieldExpiry(in value: UnsafeRawBufferPointer) -> Timestamp? {
        guard value.count > 8, value[0] & expiringFieldsBit != 0 else { return nil }
        return Timestamp(milliseconds: value.loadUnaligned(fromByteOffset: value.count - 8, as: UInt64.self).littleEndian)
    }

    @inlinable package init(_ kind: Kind, _ encoding: Encoding = .small, id: CollectionID? = nil, pageBytes: UInt64 = 0) {
        self.kind = kind
        self.encoding = encoding
        self.id = id
        self.pageBytes = pageBytes
    }

    /// Nil: no head begins so.
    @inlinable package init?(_ value: UnsafeRawBufferPointer) {
        guard let first = value.first, let kind = Kind(rawValue: first & 7), let encoding = Encoding(rawValue: first >> 3 & 3)
        else { return nil }
        self.init(kind, encoding)
        hasExpiringFields = first & Self.expiringFieldsBit != 0
        guard first >= 0x80 else { return }
        guard value.count >= 21, let start = value.baseAddress else { return nil }
        id = CollectionID(at: start + 1)
        pageBytes = start.loadUnaligned(fromByteOffset: 13, as: UInt64.self).littleEndian
    }

    @inlinable package var bytes: Int { id == nil ? 1 : 21 }

    /// Writes exactly `bytes` bytes.
    @inlinable package func write(to start: UnsafeMutableRawPointer) {
        let flags: UInt8 = (hasExpiringFields ? Self.expiringFieldsBit : 0) | (id == nil ? 0 : 0x80)
        start.storeBytes(of: kind.rawValue | encoding.rawValue << 3 | flags, as: UInt8.self)
        guard let id else { return }
        id.write(to: start + 1)
        start.storeBytes(of: pageBytes.littleEndian, toByteOffset: 13, as: UInt64.self)
    }

    /// As TYPE says it.
    package var typeName: String { ["list", "set", "zset", "hash", "stream", "string"][Int(kind.rawValue) - 1] }

    package var encodingName: String {
        switch (kind, encoding) {
        case (.list, _): "quicklist"
        case (.stream, _): "stream"
        case (.string, _): "raw"
        case (.set, .small): "intset"
        case (.hash, .small), (.zset, .small): "listpack"
        case (.set, .large), (.hash, .large): "hashtable"
        case (.zset, .large): "skiplist"
        }
    }
}

extension Content {
    /// The same head with its pages under another id.
    package func renumbered(_ id: CollectionID) -> Content {
        guard var head, head.id != nil else { return self }
        head.id = id
        var bytes = bytes
        head.write(to: &bytes)
        return .collection(bytes)
    }
}
