import TorcBase
import TorcModel
import TorcRequests
import TorcWire

/// Keeps the invariant of `ReadLines`.
extension Coordinator {
    /// A new connection will use the lane of this token.
    package func onConnectionOpened(token: UInt64) {
        if !replicator.has(.answerReadsInAnyOrder) { lines.open(Lane(ofToken: token)) }
    }

    /// Enters the request that gets the next number.
    /// - Returns: the number of the request that it must not pass, or 0. A write needs none, since the log orders it.
    @inline(__always)
    func enterLine(of token: UInt64, for slot: Slot, isWrite: Bool) -> UInt64 {
        let lane: Lane = Lane(ofToken: token)
        defer { lines.append(inFlight.next, for: slot, to: lane) }
        return isWrite ? 0 : lines.predecessor(in: lane, for: slot, isOneShard: isOneShard)
    }

    /// - Precondition: the read's predecessor is in flight.
    func hold(_ outcome: Outcome, of number: UInt64, servedBy node: NodeID) {
        guard let request = inFlight[number], request.heldAnswer == nil else { return }
        (request.heldAnswer, request.target) = ((outcome, node), node)
        forget(number, request)
        lines.held.append(number)
    }

    func releaseHeldReads() {
        for number in exchange(&lines.held, with: []).sorted() {
            guard let (outcome, node) = inFlight[number]?.heldAnswer else { continue }
            if inFlight.isBehindAnother(number) {
                lines.held.append(number)
            } else {
                finish(number, with: outcome, servedBy: node)
            }
        }
    }

    /// Sends the reads behind a request that was resent once more. They get new numbers, so that their earlier answers are ignored.
    func repeatReads(behind number: UInt64, _ request: RequestInFlight) {
        guard request.wasResent else { return }
        var (numbers, next): ([UInt64], UInt64) = ([], lines.last(in: request.lane))
        while next > number, let previous = inFlight.predecessor(of: next) {
            numbers.append(next)
            next = previous
        }
        guard next == number else { return }
        var renumbered: [(old: UInt64, new: UInt64)] = []
        for old in numbers.reversed() {
            guard let read = remove(old) else { continue }
            read.beginAgain(behind: renumbered.last?.new ?? 0, notBefore: replicator.now + replicator.settings.requestTimeout / 4)
            renumbered.append((old, inFlight.next))
            lines.append(inFlight.next, for: read.slot, to: read.lane)
            inFlight.append(read)
        }
        serial.renumber(renumbered)
        for (_, new) in renumbered { if let read = inFlight[new] { dispatch(new, read) } }
    }
}
