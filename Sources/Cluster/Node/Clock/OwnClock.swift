import TorcBase
import TorcModel
import TorcWire

/// The clock of a node's own machine beside the ring's time (`RingClock`): which of the two counts, when others are asked for
/// theirs, and what operators hear of a clock that is wrong.
///
/// Invariant: the ring's time counts as known once another node has said what its clock shows, or has had `patience` to do so; and
/// from then on for ever.
struct OwnClock {
    private static let roundInterval = Duration.seconds(5)
    /// So long after its start a node goes by its own clock where nobody has said anything of another.
    private static let patience = Duration.seconds(1)
    /// An error is worth a line from there on, in microseconds, until it is half of that.
    private static let errorToTell: Int64 = 1_000_000

    /// What it shows.
    private(set) var wall = Timestamp(milliseconds: 0)
    private var ring = RingClock()
    private let startedAt: Instant
    /// For how long the node did nothing before the present turn.
    private var slept = Duration.zero
    private var nextRoundAt = Instant.zero
    /// What operators were told last; nil: it is right.
    private var trouble: ClockTrouble?

    init(startedAt: Instant) { self.startedAt = startedAt }

    // MARK: Time

    /// With each turn.
    mutating func onTime(_ wall: Timestamp, slept: Duration) {
        self.wall = wall
        self.slept = slept
    }

    mutating func ringTime(now: Instant) -> Timestamp { ring.time(now, wall) }

    /// Whether the ring's time is known from others, or there are none.
    var hasHeard: Bool { ring.isKnown }

    func isRingTimeKnown(now: Instant) -> Bool { hasHeard || now.since(startedAt) >= Self.patience }

    // MARK: What nodes tell each other

    /// The ring has no other node: its time is this clock's.
    mutating func beginAlone() { ring.beginAlone() }

    /// - Parameters:
    ///   - asked: the question's number; 0: nobody has asked.
    ///   - time: the ring's, as this node goes by it.
    func word(asked: UInt64, time: Timestamp) -> ClockWord { ring.word(asked: asked, wall, time: time) }

    mutating func hear(_ word: ClockWord, of node: NodeID, now: Instant) {
        ring.hear(word, of: node, at: now, slept: slept, wall)
    }

    var nodes: [NodeID] { ring.nodes }

    /// It is no node of the ring any more.
    mutating func forget(_ node: NodeID) { ring.forget(node) }

    /// Whether it is time to ask all others for their clocks; then they are.
    mutating func beginRound(now: Instant) -> Bool {
        guard now >= nextRoundAt else { return false }
        nextRoundAt = now + Self.roundInterval
        return true
    }

    // MARK: For operators

    /// For STATUS, where they stand behind the node's name.
    var warnings: [String] { trouble.map { ["its clock is \($0.words): check NTP there"] } ?? [] }

    /// What is to be said now: the clock has gone wrong, or right again.
    mutating func news() -> Notice? {
        let present = ClockTrouble(error: ring.error, isDisputed: ring.isDisputed)
        guard let old = trouble else {
            guard present.error.magnitude >= Self.errorToTell else { return nil }
            trouble = present
            return warning(of: present)
        }
        guard present.error.magnitude < Self.errorToTell / 2 else {
            trouble = present
            // The first warning may have come before all other nodes were heard.
            return old.isDisputed && !present.isDisputed ? warning(of: present) : nil
        }
        trouble = nil
        return .info("this node's clock is right again; it was \(old.words)")
    }

    private func warning(of trouble: ClockTrouble) -> Notice {
        .warning(
            "this node's clock is \(trouble.words): check NTP here. Until it is right, timestamps and ttls go by the ring's time")
    }
}
