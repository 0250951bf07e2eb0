import TorcModel
import TorcWire

/// What became of the slots of nodes that left while this one ran, for who asks. In memory only.
struct Departures {
    private static let countMax = 16

    /// The latest last.
    private var proofs: [DepartureProof] = []

    func proof(of member: Member) -> DepartureProof? { proofs.first { $0.member == member } }

    mutating func keep(_ proof: DepartureProof) {
        proofs.removeAll { $0.member == proof.member }
        if proofs.count == Self.countMax { proofs.removeFirst() }
        proofs.append(proof)
    }
}
