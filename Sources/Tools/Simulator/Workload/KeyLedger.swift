import TorcCluster
import TorcHistory
import TorcModel

/// What is known of one key from its clients' side: the history for the checker, and how far in the order of
/// its committed writes the answers have come.
struct KeyLedger {
    let key: [UInt8]
    let slot: Slot
    var history: KeyHistory
    /// The furthest place in the order of the key's writes that an answered quorum operation has shown.
    var floor = 0

    init(key: [UInt8], skew: Duration) {
        self.key = key
        slot = Slot(ofSimulated: key)
        history = KeyHistory(skew: skew, resolution: SimulatedClock.wallResolution)
    }
}
