import TorcBase
import TorcControl
import TorcModel
import TorcReplication
import TorcWire

/// Questions about the keys of the whole ring.
package struct KeySurvey {
    unowned let local: any LocalNode
    unowned let surveys: Surveys
    let replicator: Replicator

    /// Draws a node, weighted by the keys that it leads, and completes with one of its slots; nil if there are no keys.
    /// - Parameter isOwn: consider this node only.
    package func drawSlot(isOwn: Bool, _ completion: @escaping (Slot?) -> Void) {
        surveys.requestStatuses { completion(drawSlot($0, from: isOwn ? [local.me] : $0.keys.sorted())) }
    }

    private func drawSlot(_ statuses: [NodeID: NodeStatus], from nodes: [NodeID]) -> Slot? {
        let counts: [(node: NodeID, keys: UInt64)] = nodes.map { ($0, statuses[$0]?.keysLed ?? 0) }
        let total: UInt64 = counts.reduce(0) { $0 + $1.keys }
        guard total > 0 else { return nil }
        var rank: UInt64 = UInt64.random(in: 0..<total, using: &replicator.random)
        for (node, keys) in counts {
            if rank < keys { return replicator.configuredReplicas.first { $0.primary?.node == node }?.firstSlot }
            rank -= keys
        }
        return nil
    }

    /// Asks the members of a key's slot what they have of it.
    package func copies(of key: [UInt8], in database: Database = .zero, _ completion: @escaping ([NodeID: KeyCopy]) -> Void) {
        let members: [NodeID] = replicator.configuration(of: database.slot(of: key))?.members.map(\.node) ?? []
        surveys.ask(members.filter(surveys.canAsk).map { ($0, .copy(key: key, database: database)) }) { answers in
            completion(answers.compactMapValues { if case .copy(let copy) = $0 { copy } else { nil } })
        }
    }
}
