import TorcBase

/// The changes of an entry with patches, as they are stored and sent. A patch is often shorter than the name of its page, and the names of a
/// collection's pages differ only in their last bytes. So each change repeats only what differs from the one before.
///
/// On the wire and on disk: do not change. Numbers without a size are varints.
///
///     `PackedChanges.Kind.compact`, and the number of changes; then for each
///         its kind (1), plus `slotFlag` and `expiryFlag`
///         with `slotFlag`: its slot plus one, or 0 for none. Otherwise it has the slot of the change before
///         how many bytes of the name before begin this name (1), the length of the rest, and the rest
///         with `expiryFlag`: its expiry (8)
///         if it has a value or a patch: the length, and the bytes
///
/// Invariant: the bytes are whole and valid (`measure`).
struct CompactChanges: ChangeViews {
    typealias Bytes = UnsafeRawBufferPointer

    /// A longer name shares nothing with the one before, and is read in place.
    static var sharedNameBytesMax: Int { 64 }
    private static var slotFlag: UInt8 { 0x10 }
    private static var expiryFlag: UInt8 { 0x20 }
    /// How much longer than its packed form a change can be.
    private static var growthBytesMax: Int { 4 }

    let bytes: Bytes

    /// Checks the changes at the start of untrusted bytes.
    /// - Returns: their length; nil if they are damaged.
    static func measure(_ bytes: Bytes) -> Int? { try? walk(bytes) { _ in } }

    func forEachView(_ body: (ChangeView) -> Void) { _ = try? Self.walk(bytes, body) }

    /// - Returns: where the changes end.
    @inline(__always)
    private static func walk(_ bytes: Bytes, _ body: (ChangeView) -> Void) throws -> Int {
        try withUnsafeTemporaryAllocation(byteCount: sharedNameBytesMax, alignment: 1) { name in
            var reader: Reader = try Reader(bytes, at: 0, name: name)
            while let change = try reader.next() { body(change) }
            return reader.offset
        }
    }

    /// A single change becomes a list of one, under the entry's key.
    static func write(_ changes: PackedChanges, to writer: inout ByteWriter) {
        writer.writeRaw(upTo: changes.key.count + changes.bytes.count + (changes.count + 2) * growthBytesMax) { target in
            target.pack(PackedChanges.Kind.compact.rawValue)
            Varint.write(UInt64(changes.count), to: &target)
            var previous: ChangeView = ChangeView(key: Bytes(start: nil, count: 0))
            changes.forEach { change in
                write(change, after: previous, to: &target)
                previous = change
                return true
            }
        }
    }

    @inline(__always)
    private static func write(_ change: ChangeView, after previous: ChangeView, to target: inout UnsafeMutableRawPointer) {
        let hasNewSlot: Bool = change.slot != previous.slot
        target.pack(change.kind.rawValue | (hasNewSlot ? slotFlag : 0) | (change.expiry == nil ? 0 : expiryFlag))
        if hasNewSlot { Varint.write(change.slot.map { UInt64($0.rawValue) + 1 } ?? 0, to: &target) }
        let most: Int = change.key.count > sharedNameBytesMax ? 0 : min(change.key.count, previous.key.count)
        var shared: Int = 0
        while shared + 8 <= most, change.key.littleEndian(at: shared) as UInt64 == previous.key.littleEndian(at: shared) {
            shared += 8
        }
        while shared < most, change.key[shared] == previous.key[shared] { shared += 1 }
        target.pack(UInt8(shared))
        write(Bytes(rebasing: change.key[shared...]), to: &target)
        if let expiry = change.expiry { target.pack(expiry.milliseconds) }
        if let value = change.value { write(value, to: &target) }
    }

    @inline(__always)
    private static func write(_ field: Bytes, to target: inout UnsafeMutableRawPointer) {
        Varint.write(UInt64(field.count), to: &target)
        if let start = field.baseAddress { target.copyMemory(from: start, byteCount: field.count) }
        target += field.count
    }

    /// Reads changes that may be damaged.
    struct Reader {
        private(set) var offset: Int
        private let bytes: Bytes
        private let nameBuffer: UnsafeMutableRawBufferPointer
        private var changesLeft: Int = 0
        private var name: Bytes = Bytes(start: nil, count: 0)
        private var slot: Slot?

        /// - Parameters:
        ///   - offset: of the byte `compact`.
        ///   - name: has room for `sharedNameBytesMax`.
        init(_ bytes: Bytes, at offset: Int, name: UnsafeMutableRawBufferPointer) throws(DecodeError) {
            (self.bytes, self.offset, nameBuffer) = (bytes, offset + 1, name)
            changesLeft = try readNumber(max: PackedChanges.countMax)
        }

        /// The next change, whose name is valid until the next call. Nil at the end.
        @inline(__always)
        mutating func next() throws(DecodeError) -> ChangeView? {
            guard changesLeft > 0 else { return nil }
            changesLeft -= 1
            let flags: UInt8 = try read(count: 1)[0]
            if flags & slotFlag != 0 {
                let number: Int = try readNumber(max: Slot.count)
                slot = number == 0 ? nil : Slot(number - 1)
            }
            try readName()
            var change: ChangeView = ChangeView(key: name)
            change.slot = slot
            guard let kind = PackedChanges.Kind(rawValue: flags & ~(slotFlag | expiryFlag)) else { throw .invalid("change") }
            switch kind {
            case .several, .setDigested, .inSlot, .compact: throw .invalid("change")
            case .delete, .nothing: change.isChange = kind == .delete
            case .set, .setCollection, .patch, .patchCollection:
                if flags & expiryFlag != 0 { change.expiry = Timestamp(milliseconds: try read(count: 8).littleEndian(at: 0)) }
                change.value = try read(count: readNumber(max: PackedChanges.valueBytesMax))
                (change.isCollection, change.isPatch) = (kind.isOfCollection, kind.isPatch)
            }
            return change
        }

        @inline(__always)
        private mutating func readName() throws(DecodeError) {
            let shared: Int = Int(try read(count: 1)[0])
            let rest: Bytes = try read(count: readNumber(max: Limits.nameBytesMax))
            guard shared > 0 else { return name = rest }
            guard shared <= name.count, shared + rest.count <= sharedNameBytesMax else { throw .invalid("name") }
            if name.baseAddress != Bytes(nameBuffer).baseAddress { nameBuffer.copyMemory(from: Bytes(rebasing: name[..<shared])) }
            UnsafeMutableRawBufferPointer(rebasing: nameBuffer[shared...]).copyMemory(from: rest)
            name = Bytes(rebasing: nameBuffer[..<(shared + rest.count)])
        }

        @inline(__always)
        private mutating func readNumber(max: Int) throws(DecodeError) -> Int {
            guard let number = Varint.read(bytes, at: &offset) else { throw .truncated }
            guard number <= max else { throw .invalid("number in a change") }
            return Int(number)
        }

        @inline(__always)
        private mutating func read(count: Int) throws(DecodeError) -> Bytes {
            guard bytes.count - offset >= count else { throw .truncated }
            offset += count
            return Bytes(rebasing: bytes[(offset - count)..<offset])
        }
    }
}
