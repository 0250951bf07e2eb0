import TorcModel

extension Shortage {
    /// Whether a node with this shortage refuses the operation. Deletions are always accepted.
    package func forbids(_ operation: Operation) -> Bool {
        switch operation {
        case .crossSlot(.bundle(.prepare(let part, _, _))):
            part.holdings.isEmpty || part.hasRun || part.holdings.contains(where: \.effects.needsRoom)
        case .crossSlot(.stage(_, let effects)): effects.needsRoom
        case .get, .query, .lock, .crossSlot: false
        case .procedure(let procedure): procedure.need == .room
        case .write(let write): forbids(write)
        case .mirror(let write): write.changes.contains { $0.action != .delete }
        case .batch(let items): items.contains { forbids($0.write) }
        }
    }

    private func forbids(_ write: Write) -> Bool {
        switch write.action {
        case .delete, .read: false
        // Its value is written once more, and the old one goes later.
        case .keep: self == .endOfDisk
        case .set, .add, .addDecimal, .append, .overwrite: true
        }
    }
}
