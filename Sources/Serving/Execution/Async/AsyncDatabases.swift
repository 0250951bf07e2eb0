import TorcAdmin
import TorcModel
import TorcRequests

/// The databases with `durability=async`, according to this node's settings.
package struct AsyncDatabases: Sendable {
    /// While this is false, requests check nothing else.
    package private(set) var areAny: Bool = false
    /// True if database 0 is sharded and async.
    private(set) var includeZero: Bool = false
    /// The slots of the async databases that live in one slot.
    private(set) var slots: SlotSet = SlotSet()

    package init() {}

    init(_ databases: some Sequence<Database>) {
        for database in databases {
            areAny = true
            if let slot = database.slot { slots.insert(slot) } else { includeZero = true }
        }
    }

    package init(_ parameters: Parameters, in layout: DatabaseLayout) {
        self.init(([layout.zero] + Database.others).filter { parameters[$0].durability == .async })
    }

    func contains(_ database: Database) -> Bool { database.slot.map(slots.contains) ?? includeZero }

    /// True if the slot may hold keys of an async database. It may hold keys of a quorum database too.
    @inline(__always)
    package func mayHaveKeys(in slot: Slot) -> Bool { areAny && (includeZero || slots.contains(slot)) }

    /// True if the request touches only keys of async databases.
    func cover(_ request: RequestView) -> Bool {
        if case .command(let command) = request.kind { return contains(command.database) }
        return Database(of: request.key, in: request.slot).map(contains) ?? false
    }

    /// The same for an operation. Internal records, scripts, relocations and listings belong to no database.
    func cover(_ operation: Operation, key: [UInt8], in slot: Slot) -> Bool {
        func cover(_ names: some Collection<[UInt8]>) -> Bool {
            !names.isEmpty && names.allSatisfy { Database(of: $0, in: slot).map(contains) ?? false }
        }
        return switch operation {
        case .get, .write: cover(CollectionOfOne(key))
        case .batch(let items): cover(items.lazy.map(\.key))
        case .query(.entries(let names)), .query(.entriesSince(let names, _)): cover(names)
        case .procedure(let procedure): !procedure.isInquiry && contains(procedure.database)
        case .query, .lock, .crossSlot, .mirror: false
        }
    }
}
