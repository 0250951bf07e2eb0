import TorcBase
import TorcModel

/// The first moments of a node that comes back to its ring, in which it asks the others whether its disk is all that they have
/// heard of it.
struct Trial {
    /// For so long beyond its patience a node waits for who is to settle a dispute: it may be gone. Nothing that counts is said
    /// to that one even then (`HeldLinks`).
    private static let disputeTimeMax = Duration.seconds(2)

    let since: Instant
    let records: [RingRecord]
    /// Who has not answered yet, and may.
    private var awaited: Set<NodeID>
    /// Who says that another process uses the disk, and has not heard yet which of the two is to go.
    private var disputes: Set<NodeID> = []
    /// Who knows a later state of the disk.
    var witness: String?
    /// Whoever answers at an address that an operator gave is waited for, too, where no other node is known: the one that has the
    /// same disk may be there.
    var asksSeeds: Bool
    /// The node was told to leave meanwhile.
    var mustLeave = false

    init(of node: NodeID, _ records: [RingRecord], hasSeeds: Bool, since: Instant) {
        self.since = since
        self.records = records
        awaited = Set(records.filter { $0.node != node && $0.status < .down }.map(\.node))
        asksSeeds = hasSeeds && awaited.isEmpty
    }

    func record(of node: NodeID) -> RingRecord? { records.first { $0.node == node } }

    /// `node` has said what it knows, or nobody is there.
    mutating func heard(_ node: NodeID) {
        awaited.remove(node)
        disputes.remove(node)
    }

    mutating func dispute(by node: NodeID) { disputes.insert(node) }

    /// Whether it may end. Who does not answer may be gone for long: it is not waited for any longer than for a primary.
    func isOver(now: Instant, patience: Duration) -> Bool {
        let waited = now.since(since)
        guard disputes.isEmpty || waited >= patience + Self.disputeTimeMax else { return false }
        return awaited.isEmpty && !asksSeeds || waited >= patience
    }
}
