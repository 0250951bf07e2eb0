import TorcBase

/// What a MOVE, COPY or SWAPDB takes from one database to another. In 0.2.0 it has a two-phase commit of its own, and is stored in its
/// locks (docs/design/relocation.md).
package enum Relocation: Equatable, Sendable {
    package struct Place: Equatable, Sendable {
        package let key: [UInt8]
        package let database: Database

        package init(_ key: [UInt8], in database: Database) {
            self.key = key
            self.database = database
        }

        package var name: [UInt8] { database.name(of: key) }
        package var slot: Slot { database.slot(of: key) }
    }

    case move(Place, to: Place)
    case copy(Place, to: Place, replaces: Bool)
    case swap(Database, Database)

    /// `single` if it names `Database.zeroInOneSlot`.
    package var layout: DatabaseLayout {
        switch self {
        case .move(let source, let target), .copy(let source, let target, _):
            [source.database, target.database].contains(.zeroInOneSlot) ? .single : .sharded
        case .swap(let one, let other): [one, other].contains(.zeroInOneSlot) ? .single : .sharded
        }
    }

    /// The same relocation with database 0 as `layout` has it.
    package func resolved(in layout: DatabaseLayout) -> Relocation {
        func resolve(_ place: Place) -> Place { Place(place.key, in: layout.resolve(place.database)) }
        return switch self {
        case .move(let source, let target): .move(resolve(source), to: resolve(target))
        case .copy(let source, let target, let replaces): .copy(resolve(source), to: resolve(target), replaces: replaces)
        case .swap(let one, let other): .swap(layout.resolve(one), layout.resolve(other))
        }
    }

    /// The source and the target, unless it is a swap.
    package var places: [Place] {
        switch self {
        case .move(let source, let target), .copy(let source, let target, _): [source, target]
        case .swap: []
        }
    }

    /// Whether it needs every slot.
    package var isWide: Bool { if case .swap(let one, let other) = self { one == .zero || other == .zero } else { false } }

    /// Ascending; the first is its home.
    package var slots: [Slot] {
        switch self {
        case .move(let source, let target), .copy(let source, let target, _): Set([source.slot, target.slot]).sorted()
        case .swap(let one, let other): isWide ? Array(Slot.all) : Set([one, other].compactMap(\.slot)).sorted()
        }
    }

    /// The keys of a slot that go elsewhere.
    package func sources(in slot: Slot) -> [NameRange] {
        switch self {
        case .move(let source, _), .copy(let source, _, _): source.slot == slot ? [.name(source.name)] : []
        case .swap(let one, let other):
            [one, other].filter { $0.slot ?? slot == slot }.map { .space($0 == .zero ? nil : .database) }
        }
    }

    /// Where one of them goes; nil: it is no key.
    package func target(of name: [UInt8], in slot: Slot) -> Place? {
        switch self {
        case .move(_, let target), .copy(_, let target, _): target
        case .swap(let one, let other): Database(of: name, in: slot).map { Place($0.key(of: name), in: $0 == one ? other : one) }
        }
    }

    package var commandName: String {
        switch self {
        case .move: "MOVE"
        case .copy: "COPY"
        case .swap: "SWAPDB"
        }
    }
}

extension Relocation.Place {
    /// Under which it waits in its slot for the decision.
    package var stagedName: [UInt8] { Space.staged.name(of: [database.number] + key, in: slot) }

    /// Nil: no key of that slot is staged so.
    package init?(stagedAs name: [UInt8], in slot: Slot, layout: DatabaseLayout = .sharded) {
        guard Space(of: name, in: slot) == .staged, let number = name.dropFirst(Space.prefixBytes).first else { return nil }
        self.init(Array(name.dropFirst(Space.prefixBytes + 1)), in: layout.resolve(Database(number: number)))
        guard self.slot == slot, key.count <= Limits.keyBytesMax else { return nil }
    }
}
