/// Where a ring keeps the keys of database 0. It is chosen when the ring is founded (`-db0`, `-sharding`) and never changes.
///
/// Only the code that reads a client's request asks for the layout. It turns the number 0 into one of two `Database` values, and from
/// there on the request itself says where its keys are.
package enum DatabaseLayout: String, CaseIterable, Sendable {
    /// Each key is in the slot that it hashes to.
    case sharded
    /// All keys are in one slot, like those of any other database.
    case single
    /// Each key is in the slot that it hashes to, and all slots are one shard.
    case oneShard

    /// The values of `-db0`.
    package static let choices: [DatabaseLayout] = [.sharded, .single]

    /// Its value of `-db0`.
    package var choice: DatabaseLayout { self == .single ? .single : .sharded }
    /// The flags that found such a ring.
    package var flags: String { self == .oneShard ? "-sharding never" : "-db0 \(rawValue)" }

    /// On the wire and on disk: do not change it.
    package var code: UInt8 { self == .sharded ? 0 : self == .single ? 1 : 2 }
    package init(code: UInt8) { self = code == 1 ? .single : code == 2 ? .oneShard : .sharded }

    /// Database 0 in this layout.
    package var zero: Database { self == .single ? .zeroInOneSlot : .zero }

    /// The database of the same number in this layout.
    package func resolve(_ database: Database) -> Database { database.number == 0 ? zero : database }

    /// False if `name` is a key of database 0 in the other layout.
    package func admits(_ name: [UInt8], in slot: Slot) -> Bool { Database(of: name, in: slot).map { resolve($0) == $0 } ?? true }
}
