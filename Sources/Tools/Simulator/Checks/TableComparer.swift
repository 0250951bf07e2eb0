import TorcModel

/// Compares the nodes' tables with the model.
///
/// Invariant: a comparison is skipped only if the last one succeeded, and neither side has changed since.
struct TableComparer {
    private struct State: Equatable {
        let life: Int
        let revision: Int?
        let changedAt: Version
    }

    /// By node and slot.
    private var matched: [Int: [Slot: State]] = [:]

    mutating func matches(_ model: SlotModel, at version: Version, on node: SimulatedNode) -> Bool {
        let summary: SlotModel.Summary = model.summary(at: version)
        let state: State? = summary.changedAt.map {
            State(life: node.life, revision: node.disk.live.revisions[model.slot], changedAt: $0)
        }
        // An accepted loss rewrites the model's past.
        if state != nil, !model.hasLost, matched[node.number]?[model.slot] == state { return true }
        let table: [[UInt8]: Entry] = node.disk.live.tables[model.slot] ?? [:]
        guard table.count == summary.count, table.allSatisfy({ $0.value == model.entry(of: $0.key, at: version) }) else {
            return false
        }
        matched[node.number, default: [:]][model.slot] = state
        return true
    }
}
