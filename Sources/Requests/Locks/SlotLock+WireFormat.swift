import TorcBase

// These forms are on disk: do not change them.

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
    /// The same for a two-phase commit. Its changes follow the first.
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
        self.init(id, home: home, relocation: isOfEffects ? nil : try Relocation(from: &reader))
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
