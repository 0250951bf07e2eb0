import TorcBase
import TorcModel
import TorcWire

/// A reader: a node that has a copy of every slot, and no part in deciding anything.
///
/// It is a learner for ever: it follows the stream of each slot's primary (`Replicator+Following`), gets itself what it lacks, and is
/// never taken in. So no configuration ever names it, and nobody has to count with it. It knows how old its copies are by asking (`CopyAges`), whatever the clocks of the others say.
extension Replicator {
    package var isReader: Bool { copyAges != nil }

    /// Whether a read at `one` may be answered from the copy here.
    @inline(__always)
    func mayShow(_ replica: Replica) -> Bool {
        replica.isTrusted && (copyAges == nil || isYoung(replica)) && (replica.tally.spaces.locks == 0 || !isHalfApplied(replica))
    }

    package func mayShow(_ slot: Slot) -> Bool { mayShow(replica(slot)) }

    private func isYoung(_ replica: Replica) -> Bool {
        guard let lagMax = settings.readerLagMax, let lag = lag(of: replica.slot) else { return false }
        return lag <= lagMax
    }

    /// How far a reader may be behind in that slot; nil: that is not known yet, or this is none.
    package func lag(of slot: Slot) -> Duration? { copyAges?.age(of: slot, now: now) }

    /// The same of the slot in which it is most behind.
    package var lag: Duration? { copyAges?.oldest(of: configurations.slots, now: now) }

    var lagWarnings: [String] {
        guard let lagMax = settings.readerLagMax, let lag, lag > lagMax else { return [] }
        return ["\(lagWords(lag, lagMax)): it asks others for what is read here at one"]
    }

    /// Why the copy of that slot is not shown, where that is its age; nil: it is another reason.
    func lagReason(in slot: Slot) -> String? {
        guard let lagMax = settings.readerLagMax, replica(slot).isTrusted else { return nil }
        guard let lag = lag(of: slot) else { return "this reader does not know yet how old its copy is" }
        return lag > lagMax ? lagWords(lag, lagMax) : nil
    }

    private func lagWords(_ lag: Duration, _ lagMax: Duration) -> String {
        "this reader is \(lag.wholeMilliseconds / 1_000) s behind, more than its -max-lag of \(lagMax.wholeMilliseconds / 1_000) s"
    }

    /// Every tick.
    func askForFreshness() {
        guard copyAges?.mustAsk(now: now) == true else { return }
        for node in connectedPeers where features(node).contains(.readers) {
            send(.freshnessQuestion(askedAt: now.microseconds), to: node)
        }
    }

    func onFreshness(_ word: Freshness, from member: Member) {
        let askedAt = Instant(microseconds: word.askedAt)
        guard copyAges != nil, askedAt <= now, let followed = SlotSet(words: word.slots) else { return }
        for slot in configurations.led.slots(of: member) where followed.contains(slot) {
            let replica = replica(slot)
            guard replica.isComplete, !replica.hasGap, replica.pull == nil else { continue }
            copyAges?.freshen(slot, askedAt: askedAt)
        }
    }
}
