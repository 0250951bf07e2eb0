/// The local health multiplier (Lifeguard, section IV.A); 0 is healthy. A node that misses acks or is suspected waits longer
/// before it accuses others.
struct LocalHealth {
    private(set) var score = 0
    private let scoreMax: Int

    init(factorMax: Int) { scoreMax = max(factorMax, 1) - 1 }

    mutating func worsen(by count: Int = 1) { score = min(score + max(count, 0), scoreMax) }
    mutating func improve() { score = max(score - 1, 0) }

    /// Scales a timeout by the multiplier.
    func stretched(_ span: Duration) -> Duration { span * (score + 1) }
}
