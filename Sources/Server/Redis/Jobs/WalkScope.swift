import TorcModel

/// Which names a `RingWalk` is about.
enum WalkScope {
    case databaseZero
    case otherDatabases
    case space(Space, Slot)

    init(_ database: Database) { self = database.slot.map { .space(.database, $0) } ?? .databaseZero }

    /// The numbers of the slots that are walked over.
    var slots: Range<Int> {
        if case .space(_, let slot) = self { slot.index..<(slot.index + 1) } else { 0..<Slot.count }
    }

    /// Nil for the keys of a sharded database 0.
    var space: Space? {
        switch self {
        case .databaseZero: nil
        case .otherDatabases: .database
        case .space(let space, _): space
        }
    }

    func includes(_ slot: Slot, for asker: any SlotAsker) -> Bool {
        switch self {
        case .databaseZero: asker.walksOver(slot)
        case .otherDatabases: Database(in: slot)?.number ?? 0 > 0 && asker.walksOver(slot)
        case .space: true
        }
    }

    func page(after: [UInt8]?, countMax: UInt32, withExpired: Bool) -> SlotQuery {
        switch self {
        case .databaseZero: .keys(after: after, countMax: countMax, withExpired: withExpired)
        case .otherDatabases: .names(.database, after: after, countMax: countMax, withExpired: withExpired)
        case .space(let space, _): .names(space, after: after, countMax: countMax, withExpired: withExpired)
        }
    }
}
