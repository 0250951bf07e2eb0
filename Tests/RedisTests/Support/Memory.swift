import TorcModel
import TorcRequests
import TorcTestSupport

/// Runs procedures as the primary of every slot at once would.
struct Memory {
    var table: [[UInt8]: Entry] = [:]
    var now = Timestamp(milliseconds: 1_000_000)
    private var sequence: UInt64 = 0
    private let view = DictionaryView()

    func entry(_ key: [UInt8]) -> Entry? { table[key].flatMap { $0.isExpired(at: now) ? nil : $0 } }

    mutating func run(_ procedure: Procedure, in slot: Slot) -> Outcome {
        sequence += 1
        var changes: [([UInt8], Entry?)] = []
        let outcome = view.run(
            procedure, in: slot, as: Version(epoch: 1, sequence: sequence), at: now, read: { [table] in table[$0] },
            write: { changes.append(($0, $1)) })
        for (key, entry) in changes { table[key] = entry }
        return outcome
    }
}
