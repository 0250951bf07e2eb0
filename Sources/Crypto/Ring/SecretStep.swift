/// The next step of a change of secret. It follows from the nodes' states alone, so an interrupted change is simply begun again.
///
/// Invariant: a node is told to use only what all accept, and to retire only what none uses.
package struct SecretStep: Equatable {
    package let order: SecretOrder
    /// Those that have not taken it yet, sorted.
    package let nodes: [String]

    /// - Returns: nil: all nodes accept `secret` and nothing else.
    package static func next(towards secret: RingSecret, from states: [String: SecretState]) throws(Keyring.Refusal)
        -> SecretStep?
    {
        let held = states.mapValues(\.fingerprints)
        func step(_ order: SecretOrder, where isDue: ([String]) -> Bool) -> SecretStep? {
            let nodes = held.filter { isDue($0.value) }.keys.sorted()
            return nodes.isEmpty ? nil : SecretStep(order: order, nodes: nodes)
        }
        func settle(on fingerprint: String) -> SecretStep? {
            step(.use(fingerprint: fingerprint)) { $0[0] != fingerprint }
                ?? step(.keep(fingerprint: fingerprint)) { $0.count > 1 }
        }
        let goal = secret.fingerprint
        guard held.values.contains(where: { $0.count > 1 && !$0.contains(goal) }) else {
            return step(.add(secret)) { !$0.contains(goal) } ?? settle(on: goal)
        }
        // An unfinished change to another secret takes up the room. Hexadecimal digits sort before `none`.
        guard let common = held.values.map({ $0[0] }).filter({ used in held.values.allSatisfy { $0.contains(used) } }).min()
        else {
            throw Keyring.Refusal(
                "the nodes use no secret that all accept: see torc secret status, and restart those that differ")
        }
        return settle(on: common)
    }
}
