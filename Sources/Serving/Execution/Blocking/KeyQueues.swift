import TorcBase
import TorcEngine
import TorcModel

/// The wait queues of one key.
final class KeyQueues {
    /// A period in which one request after another finds the key promised.
    private struct Burst {
        static let pauseMax: Duration = .milliseconds(100)
        /// Once this many waiters have left, the key is busy.
        static let departuresMin: Int = 64

        var lastContention: Instant
        /// The waiters up to this arrival were there before the burst.
        let lastEarlierArrival: UInt64
        var earlierCount: Int
        var departureCount: Int = 0

        func goesOn(at now: Instant) -> Bool { now.since(lastContention) <= Self.pauseMax }
    }

    let name: [UInt8]
    let slot: Slot
    /// Each queue is non-empty and sorted by rank.
    var all: [(purpose: [UInt8], waiters: [Waiter])] = []
    var isDue: Bool = false
    /// How many of its waiters have been woken.
    var awakeCount: Int = 0
    /// How many additions have passed since the key was promised.
    var additionCount: Int = 0
    /// When the first request began to wait for the promise to end.
    var heldSince: Instant?
    private var frontPopCount: Int = 0
    private var backPopCount: Int = 0
    private var lastArrival: UInt64 = 0
    private var burst: Burst?

    init(_ name: [UInt8], in slot: Slot) { (self.name, self.slot) = (name, slot) }

    var holdsRequests: Bool { heldSince != nil }
    var database: Database? { all.first?.waiters.first?.procedure.database }

    /// True while a waiter may be about to be served.
    var isPromised: Bool { awakeCount > 0 || isDue && !all.isEmpty }

    var promise: KeyPromise {
        KeyPromise(
            popsFront: frontPopCount > 0, popsBack: backPopCount > 0, additionCount: additionCount,
            hasEarlierWaiters: burst?.earlierCount != 0)
    }

    /// - Parameter change: 1 for a waiter that has come, -1 for one that has left.
    func count(_ waiter: Waiter, _ change: Int) {
        if waiter.side == .front { frontPopCount += change } else if waiter.side == .back { backPopCount += change }
        lastArrival = max(lastArrival, waiter.rank.arrival)
        if waiter.rank.arrival <= burst?.lastEarlierArrival ?? 0 { burst?.earlierCount += change }
    }

    func noteDeparture() { burst?.departureCount += 1 }

    func isBusy(at now: Instant) -> Bool { burst.map { $0.goesOn(at: now) && $0.departureCount >= Burst.departuresMin } ?? false }

    /// Records that a request has found the key promised.
    func noteContention(at now: Instant) {
        if burst?.goesOn(at: now) != true {
            let waiterCount: Int = all.reduce(0) { $0 + $1.waiters.count }
            burst = Burst(lastContention: now, lastEarlierArrival: lastArrival, earlierCount: waiterCount)
        }
        burst?.lastContention = now
    }
}
