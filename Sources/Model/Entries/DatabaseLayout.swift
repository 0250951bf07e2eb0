/// Where a ring keeps the keys of database 0, and how it places its slots. It is chosen when the ring is founded (`-db0`,
/// `-sharding`), and can later change only to `auto`, which moves no key.
///
/// Only the code that reads a client's request asks for the layout. It turns the number 0 into one of two `Database` values, and from
/// there on the request itself says where its keys are.
package enum DatabaseLayout: String, CaseIterable, Sendable {
    /// Each key is in the slot that it hashes to. A ring has this layout if it was founded before data format 18 with a shard for each
    /// slot. It is placed like `always`.
    case sharded
    /// All keys are in one slot, like those of any other database. The slots are placed as with `always`.
    case single
    /// Each key is in the slot that it hashes to, and all slots are one shard.
    case oneShard
    /// The same while every node holds every key. Otherwise the slots with the same leader and members are a shard.
    case auto
    /// The slots are spread over all nodes at any size of the ring. Those with the same leader and members are a shard.
    case always

    /// The values of `-db0`.
    package static let choices: [DatabaseLayout] = [.sharded, .single]

    /// Its value of `-db0`.
    package var choice: DatabaseLayout { self == .single ? .single : .sharded }
    /// The flag that tells it apart from `other`.
    package func flag(against other: DatabaseLayout) -> String {
        choice == other.choice ? "-sharding \(sharding ?? "always")" : "-db0 \(choice)"
    }

    /// Its value of `-sharding`; nil if that flag did not decide it.
    package var sharding: String? {
        switch self {
        case .auto: "auto"
        case .always: "always"
        case .oneShard: "never"
        case .sharded, .single: nil
        }
    }

    /// The layout of a ring that nodes found together; nil if their choices conflict. `auto` yields to `always`, which
    /// `-redis-cluster` asks for.
    package func joined(with other: DatabaseLayout) -> DatabaseLayout? {
        self == other ? self : Set([self, other]) == [.auto, .always] ? .always : nil
    }

    /// False if the ring stays one shard.
    package var maySplit: Bool { self != .oneShard }

    /// On the wire and on disk: do not change it.
    package var code: UInt8 {
        switch self {
        case .sharded: 0
        case .single: 1
        case .oneShard: 2
        case .auto: 3
        case .always: 4
        }
    }

    package init(code: UInt8) { self = Self.allCases.first { $0.code == code } ?? .sharded }

    /// Database 0 in this layout.
    package var zero: Database { self == .single ? .zeroInOneSlot : .zero }

    /// The database of the same number in this layout.
    package func resolve(_ database: Database) -> Database { database.number == 0 ? zero : database }

    /// False if `name` is a key of database 0 in the other layout.
    package func admits(_ name: [UInt8], in slot: Slot) -> Bool { Database(of: name, in: slot).map { resolve($0) == $0 } ?? true }
}
