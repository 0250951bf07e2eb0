/// Where a ring keeps the keys of database 0. It is chosen when the ring is founded (`-db0`) and never changes.
///
/// Only the code that reads a client's request asks for the layout. It turns the number 0 into one of two `Database` values, and from
/// there on the request itself says where its keys are.
package enum DatabaseLayout: String, CaseIterable, Sendable {
    /// Each key is in the slot that it hashes to.
    case sharded
    /// All keys are in one slot, like those of any other database.
    case single

    /// Database 0 in this layout.
    package var zero: Database { self == .single ? .zeroInOneSlot : .zero }

    /// The database of the same number in this layout.
    package func resolve(_ database: Database) -> Database { database.number == 0 ? zero : database }

    /// False if `name` is a key of database 0 in the other layout.
    package func admits(_ name: [UInt8], in slot: Slot) -> Bool { Database(of: name, in: slot).map { resolve($0) == $0 } ?? true }
}
