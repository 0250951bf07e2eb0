import TorcEngine
import TorcModel

/// The wait queues of one key.
final class KeyQueues {
    let slot: Slot
    /// Each queue is non-empty and sorted by rank.
    var all: [(purpose: [UInt8], waiters: [Waiter])] = []
    var isDue: Bool = false
    /// How many of its waiters have been woken.
    var awakeCount: Int = 0
    /// How many additions have passed since the key was promised.
    var additionCount: Int = 0
    /// True if a request waits for the promise to end.
    var holdsRequests: Bool = false
    private var frontPopCount: Int = 0
    private var backPopCount: Int = 0

    init(in slot: Slot) { self.slot = slot }

    var promise: KeyPromise { KeyPromise(popsFront: frontPopCount > 0, popsBack: backPopCount > 0, additionCount: additionCount) }

    /// - Parameter change: 1 for a waiter that has come, -1 for one that has left.
    func count(_ waiter: Waiter, _ change: Int) {
        if waiter.side == .front { frontPopCount += change } else if waiter.side == .back { backPopCount += change }
    }

    /// True while a waiter may be about to be served.
    var isPromised: Bool { awakeCount > 0 || isDue && !all.isEmpty }
}
