import TorcMembership
import TorcModel

/// What a ring tells of itself to its owner.
package enum RingReport: Equatable, Sendable {
    /// What all nodes go by; number 0: nobody has changed anything, and each goes by its flags.
    case settings(RingSettings)
    /// What became of the ring, the latest last.
    case history([RingHistory.Item])
    case past(RingPast)
}
