import TorcModel
import TorcWire

/// The clocks of the ring's nodes: who is told and asked.
///
/// What a node says of its clock is its first word on each connection. So whoever leads a slot with other members has heard
/// clocks of a majority of them before it opened: what they declare comes behind. Where no other is needed for that, the
/// slots stay closed until the ring's time is known (`OwnClock`).
extension RingNode {
    func introduceClock(to node: NodeID) {
        answerClockQuestion(0, of: node)
        askForClock(of: node)
    }

    private func askForClock(of node: NodeID) { send(.clockQuestion(number: now.microseconds), to: node) }

    func answerClockQuestion(_ number: UInt64, of node: NodeID) {
        send(.clock(ownClock.word(asked: number, time: replicator.wallTime)), to: node)
    }

    func take(_ word: ClockWord, from node: NodeID) {
        // Those of readers do not count: nobody counts how many there are.
        guard ring.record(of: node)?.isReader != true else { return }
        ownClock.hear(word, of: node, now: now)
        replicator.onTime(now, ringTime)
        noteTimeKnown()
    }

    /// The node has entered its ring.
    func beginClock() {
        if isAlone { ownClock.beginAlone() }
        replicator.isTimeKnown = ownClock.hasHeard
    }

    private func noteTimeKnown() {
        if !replicator.isTimeKnown { replicator.isTimeKnown = ownClock.isRingTimeKnown(now: now) }
    }

    /// Every tick.
    func watchClocks() {
        noteTimeKnown()
        if let notice = ownClock.news() { host.note(notice) }
        guard ownClock.beginRound(now: now) else { return }
        for node in linkedNodes { askForClock(of: node) }
    }
}
