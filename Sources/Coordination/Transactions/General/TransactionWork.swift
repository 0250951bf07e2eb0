import TorcBase

/// Decides whether a transaction is long. As behind a long command, requests wait for a long transaction without timing out.
///
/// Invariant: only work makes a transaction long, its own or work that it waits for. A slow link or a failover does not, so the requests
/// behind a short transaction are answered within their timeout whatever happens to it.
struct TransactionWork {
    private static let roundsMax: Int = 16
    private static let stepsMax: Int = 256
    private static let bytesMax: Int = 1 << 20
    private static let computeTimeMax: Duration = .milliseconds(100)

    private var rounds: Int = 0
    private var steps: Int = 0
    private var bytes: Int = 0
    private var computeTime: Duration = .zero
    private var hasWaitedForLongWork: Bool = false

    var isLong: Bool { hasWaitedForLongWork || isOwnWorkLong }

    var isOwnWorkLong: Bool {
        rounds > Self.roundsMax || steps > Self.stepsMax || bytes > Self.bytesMax || computeTime > Self.computeTimeMax
    }

    mutating func noteRound() { rounds += 1 }

    /// - Parameter size: of what the step has fetched or will write.
    mutating func noteStep(size: Int) { (steps, bytes) = (steps + 1, bytes + size) }

    mutating func noteComputing(for time: Duration) { computeTime += time }
    mutating func noteWaitForLongWork() { hasWaitedForLongWork = true }
}
