import TorcModel

/// The records that a `RingWalk` covers.
package enum WalkScope {
    case databaseZero
    case otherDatabases
    case space(Space, Slot)

    package init(_ database: Database) { self = database.slot.map { .space(.database, $0) } ?? .databaseZero }

    /// The numbers of the slots that are walked over.
    package var slots: Range<Int> {
        if case .space(_, let slot) = self { slot.index..<(slot.index + 1) } else { 0..<Slot.count }
    }

    /// Nil for the keys of a sharded database 0.
    package var space: Space? {
        switch self {
        case .databaseZero: nil
        case .otherDatabases: .database
        case .space(let space, _): space
        }
    }

    package func includes(_ slot: Slot, for asker: any SlotAsker) -> Bool {
        switch self {
        case .databaseZero: asker.walksOver(slot)
        case .otherDatabases: Database(in: slot)?.number ?? 0 > 0 && asker.walksOver(slot)
        case .space: true
        }
    }

    package func page(after: [UInt8]?, countMax: UInt32, withExpired: Bool) -> SlotQuery {
        switch self {
        case .databaseZero: .keys(after: after, countMax: countMax, withExpired: withExpired)
        case .otherDatabases: .names(.database, after: after, countMax: countMax, withExpired: withExpired)
        case .space(let space, _): .names(space, after: after, countMax: countMax, withExpired: withExpired)
        }
    }
}
