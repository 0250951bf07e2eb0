import TorcBase

/// What SELECT chooses. Database 0 is spread over all slots; each of the others lives in one, that of the text `db<n>`, so that any of
/// its keys can be in one transaction or script. No two of them share a slot.
///
/// A ring may keep database 0 in one slot too (`DatabaseLayout`). That is a value of its own, with the same number as `zero`.
package struct Database: Hashable, Sendable {
    package static let count = 256
    /// Database 0, spread over all slots.
    package static var zero: Database { Database(number: 0) }
    package static var zeroInOneSlot: Database { Database(code: oneSlotBit) }
    /// The bit of `code` that marks `zeroInOneSlot`. It is on the wire: do not change it.
    package static var oneSlotBit: UInt16 { 0x8000 }
    /// Those that live in one slot.
    package static let allInOneSlot: [Database] = [.zeroInOneSlot] + others
    /// Databases 1 to 255.
    package static let others = (1...UInt8.max).map(Database.init(number:))

    private static let slots = (0..<count).map { Slot(key: Array("db\($0)".utf8)) }
    private static let codesBySlot: [UInt16] = {
        var codes = [UInt16](repeating: 0, count: Slot.count)
        for database in [zeroInOneSlot] + others { codes[slots[Int(database.number)].index] = database.code }
        return codes
    }()

    /// The number, or `oneSlotBit`.
    package let code: UInt16

    package var number: UInt8 { UInt8(truncatingIfNeeded: code) }

    package init(number: UInt8) { code = UInt16(number) }

    private init(code: UInt16) { self.code = code }

    /// Nil: there is none of that number.
    package init?(_ number: some BinaryInteger) {
        guard let number = UInt8(exactly: number) else { return nil }
        self.init(number: number)
    }

    /// The one that lives in the slot; nil: none does.
    package init?(in slot: Slot) {
        code = Self.codesBySlot[slot.index]
        if code == 0 { return nil }
    }

    /// Whose key an entry of the slot is; nil: the ring keeps it for itself.
    package init?(of name: UnsafeRawBufferPointer, in slot: Slot) {
        switch Space(of: name, in: slot) {
        case nil where !OwnEntry.isName(name): self = .zero
        case .database: self.init(in: slot)
        case nil, .scripts, .replies, .pages, .garbage, .flush, .lock, .staged, .decisions, .timers, .cutMark, .intents, .votes,
            .hold:
            return nil
        }
    }

    package init?(of name: [UInt8], in slot: Slot) {
        guard let database = name.withUnsafeBytes({ Database(of: $0, in: slot) }) else { return nil }
        self = database
    }

    /// Nil: database 0, spread over all slots.
    @inline(__always)
    package var slot: Slot? { code == 0 ? nil : Self.slots[Int(number)] }

    /// The slot of that shard which has the database's lock and flush marker.
    package func home(in shard: ShardID) -> Slot { slot ?? shard.firstSlot }

    /// - Parameter key: or its name.
    package func slot(of key: [UInt8]) -> Slot { slot ?? Slot(key: key) }

    /// What the key is called in its slot (`Space`).
    package func name(of key: [UInt8]) -> [UInt8] { slot.map { Space.database.name(of: key, in: $0) } ?? key }

    package func key(of name: [UInt8]) -> [UInt8] { code == 0 ? name : Array(name.dropFirst(Space.prefixBytes)) }
}
