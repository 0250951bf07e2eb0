import TorcModel

/// Keeps the requests of one slot in the order in which they came, though their way changes when the slot's leader does.
///
/// Invariant: all requests of a slot that are under way are so on one connection, where they stay in order. One that is to go
/// another way waits until those have their answers, and so do all behind it.
struct SlotOrder {
    private struct Lane {
        let way: ObjectIdentifier
        var count = 1
        var held: [Exchange] = []
    }

    private var lanes: [Slot: Lane] = [:]

    /// - Parameter way: the connection that it is to take.
    /// - Returns: whether it may go now, and is counted; else it is kept here.
    mutating func admit(_ exchange: Exchange, of slot: Slot, to way: ObjectIdentifier) -> Bool {
        guard let place = lanes.index(forKey: slot) else {
            lanes[slot] = Lane(way: way)
            return true
        }
        guard lanes.values[place].way == way, lanes.values[place].held.isEmpty else {
            lanes.values[place].held.append(exchange)
            return false
        }
        lanes.values[place].count += 1
        return true
    }

    /// One that was let go has its answer, or none will come.
    /// - Returns: those that may go now, in their order.
    mutating func end(_ slot: Slot) -> [Exchange] {
        guard let place = lanes.index(forKey: slot) else { return [] }
        guard lanes.values[place].count == 1 else {
            lanes.values[place].count -= 1
            return []
        }
        return lanes.remove(at: place).value.held
    }

    /// Takes out those that wait here and whose time is over, or all.
    mutating func removeHeld(where leaves: (Exchange) -> Bool = { _ in true }) -> [Exchange] {
        var removed: [Exchange] = []
        for place in lanes.indices where !lanes.values[place].held.isEmpty {
            removed += lanes.values[place].held.filter(leaves)
            lanes.values[place].held.removeAll(where: leaves)
        }
        return removed
    }
}
