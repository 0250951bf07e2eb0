import TorcModel

/// A workload that runs beside the main `Workload`, and checks its own invariants.
class SideWorkload {
    unowned let world: World
    let clients: SideClients

    /// - Parameter number: as for `SideClients`.
    init(_ world: World, number: UInt64) { (self.world, clients) = (world, SideClients(world, number: number)) }

    /// Describes a running node that still has records of an unfinished operation in these slots, or returns nil.
    /// - Parameter unlessLost: further spaces, which count only in a slot that has lost no data.
    func remains(of operation: String, in slots: [Slot], _ spaces: [Space?], unlessLost: [Space?] = []) -> String? {
        for node in world.nodes where node.isUp {
            for slot in slots where node.hasRecords(of: spaces + (isIntact(slot) ? unlessLost : []), in: slot) {
                return "\(node) has remains of \(operation) in slot \(slot)"
            }
        }
        return nil
    }

    func isIntact(_ slot: Slot) -> Bool { world.checks.model(of: slot)?.hasLost == false }

    func committedEntry(_ name: [UInt8], in slot: Slot) -> Entry? {
        world.checks.model(of: slot).flatMap { $0.entry(of: name, at: $0.committedEnd) }
    }
}

extension SimulatedNode {
    func hasRecords(of spaces: [Space?], in slot: Slot) -> Bool {
        disk.live.tables[slot]?.keys.contains { spaces.contains(Space(of: $0, in: slot)) } == true
    }
}
