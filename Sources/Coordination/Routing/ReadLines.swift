import TorcModel
import TorcWire

/// Links each read of a connection to the request before it, as long as one leader orders both.
///
/// Invariant: a read's answer counts only if the read ran after the last attempt of the request before it. A leader answers a read that
/// waits for nothing ahead of an earlier request, and a failover may then run that one again. So such an answer is held until the earlier
/// request has ended, and is read again if that was resent.
struct ReadLines {
    private struct Line {
        var last: UInt64 = 0
        var slot: Slot?
        var isOpen: Bool = false
    }

    /// By `Lane.index`.
    private var lines: [Line] = []
    /// The reads that have a `RequestInFlight.heldAnswer`.
    var held: [UInt64] = []

    /// A new connection has the lane.
    mutating func open(_ lane: Lane) {
        if lines.count <= lane.index { lines += repeatElement(Line(), count: lane.index + 1 - lines.count) }
        lines[lane.index] = Line(isOpen: true)
    }

    /// The number of the lane's latest request, or 0.
    func last(in lane: Lane) -> UInt64 { lane.index < lines.count ? lines[lane.index].last : 0 }

    /// The number of the request that one for this slot has to follow, or 0.
    @inline(__always)
    func predecessor(in lane: Lane, for slot: Slot, isOneShard: Bool) -> UInt64 {
        lane.index < lines.count && (isOneShard || lines[lane.index].slot == slot) ? lines[lane.index].last : 0
    }

    @inline(__always)
    mutating func append(_ number: UInt64, for slot: Slot, to lane: Lane) {
        if lane.index < lines.count, lines[lane.index].isOpen { lines[lane.index] = Line(last: number, slot: slot, isOpen: true) }
    }
}
