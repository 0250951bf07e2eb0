import TorcModel

/// Which databases have `durability=async`, as far as one node has heard.
package struct AsyncDatabases: Sendable {
    /// The only thing that a request looks at while there are none.
    package private(set) var areAny: Bool = false
    /// Whether a sharded database 0 is one.
    private(set) var includeZero: Bool = false
    /// The slots of the one-slot databases among them.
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

    /// Whether the slot may have keys of one of them. It may have keys of a quorum database too.
    @inline(__always)
    package func mayHaveKeys(in slot: Slot) -> Bool { areAny && (includeZero || slots.contains(slot)) }

    /// Whether a request is about keys of one of them, and about nothing else.
    func cover(_ request: RequestView) -> Bool {
        if case .command(let command) = request.kind { return contains(command.database) }
        return Database(of: request.key, in: request.slot).map(contains) ?? false
    }

    /// The same. The ring's own entries, scripts, relocations and listings belong to no database.
    func cover(_ operation: Operation, key: [UInt8], in slot: Slot) -> Bool {
        func cover(_ names: some Collection<[UInt8]>) -> Bool {
            !names.isEmpty && names.allSatisfy { Database(of: $0, in: slot).map(contains) ?? false }
        }
        return switch operation {
        case .get, .write: cover(CollectionOfOne(key))
        case .batch(let items): cover(items.lazy.map(\.key))
        case .query(.entries(let names)), .query(.entriesSince(let names, _)): cover(names)
        case .procedure(let procedure): !procedure.isInquiry && contains(procedure.database)
        case .query, .relocation, .crossSlot: false
        }
    }
}
