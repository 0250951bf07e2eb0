import TorcBase
import TorcModel
import TorcWire

/// The time of day that timestamps and expiries are made and judged by: the ring's, not that of one machine.
///
/// A node hears what the clocks of the others show, each within a *range*, since it was read at some moment between the
/// question and its answer. The ring's time is the middle of all clocks, its own among them. A node whose own clock is near
/// that goes by its own clock; any other goes by the earliest time that the middle can be.
///
/// Invariant: where more than half of the clocks that a node knows, its own included, are right to within ε,
/// - its time is never ahead by more than ε + `tolerance`, nor behind by more than that and the longest round trip, whatever
///   its own clock shows or jumps to;
/// - where its own clock is one of them, and 2ε is at most half of `tolerance`, its time is that clock's to the millisecond.
///   No delay in the network and no wrong clock changes that.
///
/// Where half of the clocks stand against the other half, as they may in a ring of two, nobody can tell who is right. Then
/// the ring's time goes on as it went. Where nobody knows how it went, all having just started, the earlier half counts: by
/// that nothing ends early.
///
/// Clocks are kept as *shifts*: how far they are ahead of this node's monotonic clock, in microseconds. So what a clock showed
/// tells what it shows now, also while its node is away, and a jump of the own clock is seen at once, without a word of others.
package struct RingClock {
    /// How far from the middle a clock may be and still be right. One that was wrong has to come nearer, to half of that.
    package static let tolerance: Int64 = 100_000
    /// What comes unasked, with a new connection, was on its way no longer: who is silent for so long is hung up on.
    private static let wayMax = Duration.seconds(10)
    /// How far the own clock has to move before it is judged anew.
    private static let step: Int64 = 10_000

    private struct Reading {
        let range: ClosedRange<Int64>
        /// The ring's time; nil: that node knew it no better than its own clock.
        let ring: Int64?
    }

    private var readings = NodeTable<Reading>()
    /// The own clock, as it was judged last.
    private var own: Int64 = 0
    /// Where the ring's time is; of no meaning without `readings`.
    private var middle: ClosedRange<Int64> = 0...0
    /// Whether this node goes by its own clock.
    private var isRight = true
    /// The ring's time as this node went by it when clocks were judged last.
    private var course: Int64 = 0
    /// Whether the ring's time is known here: this node has heard others, or there are none.
    package private(set) var isKnown = false
    /// Whether half of the clocks stand against the other half.
    package private(set) var isDisputed = false

    package init() {}

    /// The ring's time.
    /// - Parameter wall: what the own clock shows.
    package mutating func time(_ now: Instant, _ wall: Timestamp) -> Timestamp {
        guard !readings.isEmpty else { return wall }
        let shift = Self.shift(of: wall, at: now)
        if (shift - own).magnitude > UInt64(Self.step) { judge(shift) }
        return isRight ? wall : Timestamp(milliseconds: UInt64(max(0, course + Int64(now.microseconds))) / 1_000)
    }

    /// How far the own clock is ahead of the ring's time, in microseconds; negative: behind; 0 where it counts.
    package var error: Int64 { readings.isEmpty ? 0 : own - course }

    // MARK: What nodes tell each other

    /// The ring has no other node: its time is the own clock's, and counts where others come.
    package mutating func beginAlone() { isKnown = true }

    /// - Parameters:
    ///   - asked: the question's; 0: nobody has asked.
    ///   - time: the ring's.
    package func word(asked: UInt64, _ wall: Timestamp, time: Timestamp) -> ClockWord {
        ClockWord(asked: asked, wall: wall, ring: isKnown ? time : nil)
    }

    /// - Parameters:
    ///   - word: an answer to a question that had the time of its turn, in microseconds, as its number; or unasked.
    ///   - slept: for how long this node did nothing before this turn.
    package mutating func hear(_ word: ClockWord, of node: NodeID, at now: Instant, slept: Duration, _ wall: Timestamp) {
        let shift = Self.shift(of: wall, at: now)
        if readings.isEmpty { course = shift }
        let way =
            word.asked == 0
            ? (Self.wayMax + slept).wholeMicroseconds
            : now.since(Instant(microseconds: word.asked)).wholeMicroseconds
        // Had it been read now, it would be ahead the least. A timestamp shows the beginning of its millisecond.
        let least = Self.shift(of: word.wall, at: now)
        let fresh = least...(least + Int64(way) + 1_000)
        // What was known before holds, unless that clock has been set since: one slow answer makes nothing vague.
        let known = readings[node]?.range ?? fresh
        readings[node] = Reading(
            range: fresh.overlaps(known) ? fresh.clamped(to: known) : fresh,
            ring: word.ring.map { Self.shift(of: $0, at: now) })
        judge(shift)
        isKnown = true
    }

    /// Those whose clocks count.
    var nodes: [NodeID] { readings.sortedNodes }

    /// It is no node of the ring any more.
    package mutating func forget(_ node: NodeID) {
        readings[node] = nil
        if !readings.isEmpty { judge(own) }
    }

    // MARK: Judging

    private mutating func judge(_ shift: Int64) {
        own = shift
        findMiddle()
        let slack = isRight ? Self.tolerance : Self.tolerance / 2
        isRight = own >= middle.lowerBound - slack && own <= middle.upperBound + slack
        course = isRight ? own : middle.lowerBound
    }

    private mutating func findMiddle() {
        let lows = ([own] + readings.values.map(\.range.lowerBound)).sorted()
        let highs = ([own] + readings.values.map(\.range.upperBound)).sorted()
        // The same one where their number is odd.
        let (lower, upper) = ((lows.count - 1) / 2, lows.count / 2)
        isDisputed = lows[upper] > highs[lower] + Self.tolerance / 2
        if !isDisputed {
            middle = lows[lower]...highs[upper]
        } else if let ring = ([isKnown ? course : nil] + readings.values.map(\.ring)).compactMap(\.self).min(),
            ring - highs[lower] > lows[upper] - ring
        {
            middle = lows[upper]...highs[upper]
        } else {
            middle = lows[lower]...highs[lower]
        }
    }

    private static func shift(of time: Timestamp, at now: Instant) -> Int64 {
        // Some 30,000 years: what a peer says must not overflow.
        Int64(min(time.milliseconds, 1 << 50)) * 1_000 - Int64(now.microseconds)
    }
}
