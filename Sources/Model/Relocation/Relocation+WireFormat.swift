import TorcBase

// All of this is on the wire, and most of it on disk: do not change it.

extension Relocation.Place: WireFormat {
    package func write(to writer: inout ByteWriter) {
        writer.write(key)
        writer.write(database.number)
    }

    package init(from reader: inout ByteReader) throws(DecodeError) {
        try self.init(reader.readBytes(max: Limits.keyBytesMax), in: Database(number: reader.readUInt8()))
    }
}

extension Relocation: WireFormat {
    /// Set in the kind if the number 0 stands for `Database.zeroInOneSlot`.
    private static let singleBit: UInt8 = 0x10

    package func write(to writer: inout ByteWriter) {
        let layoutBit: UInt8 = layout == .single ? Self.singleBit : 0
        switch self {
        case .move(let source, let target):
            writer.write(kind: 1 | layoutBit, source)
            writer.write(target)
        case .copy(let source, let target, let replaces):
            writer.write(kind: 2 | layoutBit, source)
            writer.write(target)
            writer.write(replaces)
        case .swap(let one, let other): writer.writeRaw([3 | layoutBit, one.number, other.number])
        }
    }

    package init(from reader: inout ByteReader) throws(DecodeError) {
        let kind: UInt8 = try reader.readUInt8()
        switch kind & ~Self.singleBit {
        case 1: self = try .move(reader.read(), to: reader.read())
        case 2: self = try .copy(reader.read(), to: reader.read(), replaces: reader.readBool())
        case 3: self = try .swap(Database(number: reader.readUInt8()), Database(number: reader.readUInt8()))
        default: throw .invalid("relocation")
        }
        if kind & Self.singleBit != 0 { self = resolved(in: .single) }
    }
}

extension NameRange: WireFormat {
    package func write(to writer: inout ByteWriter) {
        switch self {
        case .name(let name):
            writer.write(UInt8(1))
            writer.write(name)
        case .space(let space): writer.writeRaw([2, space?.rawValue ?? 0])
        case .pages(let id):
            writer.write(kind: 3, id.version)
            writer.write(id.number)
        }
    }

    package init(from reader: inout ByteReader) throws(DecodeError) {
        switch try reader.readUInt8() {
        case 1: self = .name(try reader.readBytes(max: Limits.nameBytesMax))
        case 2:
            let number = try reader.readUInt8()
            guard number == 0 || Space(rawValue: number) != nil else { throw .invalid("space") }
            self = .space(Space(rawValue: number))
        case 3: self = try .pages(CollectionID(version: reader.read(), number: reader.readUInt32()))
        default: throw .invalid("range of names")
        }
    }
}

extension SlotLock.ID: WireFormat {
    package static let wireBytes = 10

    package func write(to writer: inout ByteWriter) {
        writer.write(slot)
        writer.write(version)
    }

    package init(from reader: inout ByteReader) throws(DecodeError) { try self.init(slot: reader.read(), version: reader.read()) }
}

extension SlotLock: WireFormat {
    /// Stands in the place of a relocation, whose first byte is its kind.
    private static let effectsKind: UInt8 = 0x20
    /// The same for a cross-slot transaction. Its changes follow the first.
    private static let intentKind: UInt8 = 0x21
    private static let stagedIntentKind: UInt8 = 0x22

    package func write(to writer: inout ByteWriter) {
        writer.write(id)
        writer.write(home)
        switch intent {
        case .changes(let changes):
            writer.write(Self.intentKind)
            writer.write(changes)
        case .staged: writer.write(Self.stagedIntentKind)
        case nil: if let relocation { writer.write(relocation) } else { writer.write(Self.effectsKind) }
        }
        writer.write(state.rawValue)
        writer.write(rangesDone)
        writer.write(after)
    }

    package init(from reader: inout ByteReader) throws(DecodeError) { try self.init(from: &reader, withChanges: true) }

    /// - Parameter withChanges: if false, the changes of an intent read as empty. A lock that holds changes is always open.
    package init(from reader: inout ByteReader, withChanges: Bool) throws(DecodeError) {
        let (id, home): (ID, ID) = try (reader.read(), reader.read())
        var ahead: ByteReader = reader
        let kind: UInt8 = try ahead.readUInt8()
        let isOfEffects: Bool = (Self.effectsKind...Self.stagedIntentKind).contains(kind)
        if isOfEffects { reader = ahead }
        self.init(id, home: home, for: isOfEffects ? nil : try Relocation(from: &reader))
        if kind == Self.intentKind {
            intent = .changes(withChanges ? try reader.readArray(elementBytesMin: 5) : [])
            guard withChanges else { return }
        }
        if kind == Self.stagedIntentKind { intent = .staged }
        guard let state = State(rawValue: try reader.readUInt8()) else { throw .invalid("lock") }
        self.state = state
        rangesDone = try reader.readUInt8()
        after = try reader.readOptionalKey()
    }
}

extension RelocationStep: WireFormat {
    package func write(to writer: inout ByteWriter) {
        switch self {
        case .whole(let relocation): writer.write(kind: 1, relocation)
        case .lock(let relocation, let home):
            writer.write(kind: 2, relocation)
            writer.write(home)
        case .read(let lock, let range, let after):
            writer.write(kind: 3, lock)
            writer.write(range)
            writer.write(after)
        case .stage(let lock, let changes):
            writer.write(kind: 4, lock)
            writer.write(changes)
        case .commit(let lock, let others):
            writer.write(kind: 5, lock)
            writer.write(others)
        case .abort(let lock): writer.write(kind: 6, lock)
        case .forget(let lock): writer.write(kind: 7, lock)
        case .ask(let lock, let isDriver):
            writer.write(kind: 8, lock)
            writer.write(isDriver)
        }
    }

    package init(from reader: inout ByteReader) throws(DecodeError) {
        switch try reader.readUInt8() {
        case 1: self = .whole(try reader.read())
        case 2: self = try .lock(reader.read(), home: reader.readOptional())
        case 3: self = try .read(reader.read(), reader.read(), after: reader.readOptionalKey())
        case 4: self = try .stage(reader.read(), reader.readArray(elementBytesMin: 5))
        case 5: self = try .commit(reader.read(), others: reader.readArray(elementBytesMin: SlotLock.ID.wireBytes))
        case 6: self = .abort(try reader.read())
        case 7: self = .forget(try reader.read())
        case 8: self = try .ask(reader.read(), isDriver: reader.readBool())
        default: throw .invalid("step of a relocation")
        }
    }
}

extension ByteWriter {
    mutating func write(kind: UInt8, _ first: some WireFormat) {
        write(kind)
        write(first)
    }
}
