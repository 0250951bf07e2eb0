import TorcProtocol

extension Call {
    /// What MOVE, COPY and SWAPDB name beside the database of their connection.
    enum Elsewhere: Equatable, Sendable {
        case destination(Database)
        case swap(Database, Database)
    }

    /// Nil: it stays in that database.
    func relocation(from database: Database) -> Relocation? {
        if case .swap(let one, let other) = elsewhere { return .swap(one, other) }
        guard case .destination(let destination) = elsewhere, destination != database, case .write(let item)? = steps.first,
            let key = item.write.source
        else { return nil }
        let (source, target) = (Relocation.Place(key, in: database), Relocation.Place(item.key, in: destination))
        return steps.count > 1 ? .move(source, to: target) : .copy(source, to: target, replaces: item.write.condition == .any)
    }
}
