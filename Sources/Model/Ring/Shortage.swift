/// What a node has too little left of to take more data.
package enum Shortage: UInt8, Sendable, CaseIterable {
    // The numbers are on the wire: do not change them. 0 says that there is none.
    case disk = 1
    case memory = 2
    /// Of what is kept free for the node itself, half is gone.
    case endOfDisk = 3

    /// Whether a node that has it takes no such write. One that deletes it always takes.
    package func forbids(_ operation: Operation) -> Bool {
        switch operation {
        case .crossSlot(.bundle(.prepare(let part, _, _))):
            part.holdings.isEmpty || part.holdings.contains(where: \.effects.needsRoom)
        case .crossSlot(.prepare(_, _, let effects)), .crossSlot(.decide(_, let effects, _, _)): effects.needsRoom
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
