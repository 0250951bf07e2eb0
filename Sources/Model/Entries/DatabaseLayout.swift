/// Where a ring keeps the keys of database 0. It is chosen when the ring is founded (`-db0`, `-sharding`), and can later
/// change only to `auto`, which moves no key.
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
    /// The same while every node holds every key. Otherwise the slots with the same leader and members are a shard.
    case auto

    /// The values of `-db0`.
    package static let choices: [DatabaseLayout] = [.sharded, .single]

    /// Its value of `-db0`.
    package var choice: DatabaseLayout { self == .single ? .single : .sharded }
    /// The flag that tells it apart from `other`.
    package func flag(against other: DatabaseLayout) -> String {
        choice == other.choice ? "-sharding \(sharding ?? "always")" : "-db0 \(choice)"
    }

    /// Its value of `-sharding`; nil if it has a shard for each slot.
    package var sharding: String? { self == .oneShard ? "never" : self == .auto ? "auto" : nil }
    /// The layout of a ring that nodes found together; nil if their choices conflict. `auto` yields to a shard for each slot, which
    /// earlier releases and `-redis-cluster` ask for.
    package func joined(with other: DatabaseLayout) -> DatabaseLayout? {
        self == other ? self : Set([self, other]) == [.auto, .sharded] ? .sharded : nil
    }

    /// True if its slots share logs, and a new ring begins as one shard.
    package var hasWideShards: Bool { self == .oneShard || self == .auto }

    /// On the wire and on disk: do not change it.
    package var code: UInt8 { self == .sharded ? 0 : self == .single ? 1 : self == .oneShard ? 2 : 3 }
    package init(code: UInt8) { self = code == 1 ? .single : code == 2 ? .oneShard : code == 3 ? .auto : .sharded }

    /// Database 0 in this layout.
    package var zero: Database { self == .single ? .zeroInOneSlot : .zero }

    /// The database of the same number in this layout.
    package func resolve(_ database: Database) -> Database { database.number == 0 ? zero : database }

    /// False if `name` is a key of database 0 in the other layout.
    package func admits(_ name: [UInt8], in slot: Slot) -> Bool { Database(of: name, in: slot).map { resolve($0) == $0 } ?? true }
}
