import TorcBase
import TorcModel

/// The nodes that are tried where they say that they can be reached: who joins by this node, or has moved. Who was not
/// found is tried again as long as its link is open, and hears when that has changed.
struct AddressChecks {
    static let pause = Duration.seconds(10)

    enum Stage {
        case due(RingRecord, at: Instant)
        case underWay(AddressCheck)
    }

    private var stages: [NodeID: Stage] = [:]

    mutating func add(_ record: RingRecord, at time: Instant) {
        forget(record.node)
        stages[record.node] = .due(record, at: time)
    }

    mutating func forget(_ node: NodeID) {
        if case .underWay(let check) = stages.removeValue(forKey: node) { check.cancel() }
    }

    mutating func begin(_ check: AddressCheck) { stages[check.record.node] = .underWay(check) }

    func due(_ now: Instant) -> [RingRecord] {
        stages.keys.sorted().compactMap { node in
            if case .due(let record, let time) = stages[node], time <= now { record } else { nil }
        }
    }

    mutating func cancelAll() {
        for node in Array(stages.keys) { forget(node) }
    }
}
