import TorcBase
import TorcModel
import TorcWire

/// The leases that this node has granted, and the votes that wait for their end (`Confirmations`).
struct Leases {
    /// Whether this node asks for leases. It grants them whatever this says, so nodes need not switch at the same moment.
    var isOn: Bool
    /// Reads the monotonic clock. The time of the turn will not do: the process may have been paused since it was read.
    var clock: () -> Instant = { .zero }

    private let span: Duration
    private var promisedUntil: NodeTable<Instant> = NodeTable()
    /// Promises are not kept on disk. Until this time, those of the process before may still hold.
    private(set) var inheritedUntil: Instant = .zero
    private var deferred: [(accept: Accept, dueAt: Instant)] = []
    /// When the first of the deferred votes is due.
    private(set) var nextDueAt: Instant?

    init(_ settings: ReplicatorSettings) {
        isOn = settings.alwaysUsesLeases
        span = settings.leaseTime
    }

    mutating func grant(to leader: NodeID) { promisedUntil[leader] = clock() + span }

    mutating func noteRestart(at time: Instant) { inheritedUntil = time + span }

    /// When everything that this process has promised to `leader` so far has run out.
    func end(for leader: NodeID) -> Instant { promisedUntil[leader] ?? .zero }

    mutating func hold(_ accept: Accept, until time: Instant) {
        deferred.append((accept, time))
        nextDueAt = min(nextDueAt ?? time, time)
    }

    mutating func takeDue(now: Instant) -> [Accept] {
        let due: [Accept] = deferred.filter { $0.dueAt <= now }.map(\.accept)
        deferred.removeAll { $0.dueAt <= now }
        nextDueAt = deferred.lazy.map(\.dueAt).min()
        return due
    }
}
