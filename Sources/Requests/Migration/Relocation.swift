import TorcBase
import TorcModel

/// What a MOVE, COPY or SWAPDB takes from one database to another.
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

    /// The slot that its command is sent to. WAIT goes by that slot, so it is one that changes.
    package var anchor: Slot {
        switch self {
        case .move(_, let target), .copy(_, let target, _): target.slot
        case .swap(let one, let other): min(one.slot ?? Slot(key: []), other.slot ?? Slot(key: []))
        }
    }
}
