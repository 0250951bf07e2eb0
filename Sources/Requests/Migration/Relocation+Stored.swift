import TorcBase
import TorcModel

/// A MOVE, COPY or SWAPDB in the `SlotLock`s of a data format before 18. Nothing takes such locks any more, but a killed node may have
/// left some (docs/design/storage.md#migration).
extension Relocation {
    /// The keys of a slot that go elsewhere.
    package func sources(in slot: Slot) -> [NameRange] {
        switch self {
        case .move(let source, _): source.slot == slot ? [.name(source.name)] : []
        case .copy: []
        case .swap(let one, let other):
            [one, other].filter { $0.slot ?? slot == slot }.map { .space($0 == .zero ? nil : .database) }
        }
    }

    /// `single` if it names `Database.zeroInOneSlot`.
    package var layout: DatabaseLayout {
        switch self {
        case .move(let source, let target), .copy(let source, let target, _):
            [source.database, target.database].contains(.zeroInOneSlot) ? .single : .sharded
        case .swap(let one, let other): [one, other].contains(.zeroInOneSlot) ? .single : .sharded
        }
    }
}

extension Relocation.Place {
    /// The name under which the key waits in its slot for the decision.
    package var stagedName: [UInt8] { Space.staged.name(of: [database.number] + key, in: slot) }

    /// Nil if no key of that slot is staged under this name.
    package init?(stagedAs name: [UInt8], in slot: Slot, layout: DatabaseLayout) {
        guard Space(of: name, in: slot) == .staged, let number = name.dropFirst(Space.prefixBytes).first else { return nil }
        self.init(Array(name.dropFirst(Space.prefixBytes + 1)), in: layout.resolve(Database(number: number)))
        guard self.slot == slot, key.count <= Limits.keyBytesMax else { return nil }
    }
}

// The forms below are on disk: do not change them.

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
