import TorcBase
import TorcWire

/// Keeps a connection's order when a ring of one shard splits under its open requests.
///
/// They were sent for one log, and may now go to several, or become transactions across shards. So each is sent again only when the
/// one before it has ended. The connection itself holds back its later commands until then.
struct SerialResends {
    private struct Line {
        var current: (number: UInt64, token: UInt64)
        var rest: ArraySlice<(number: UInt64, token: UInt64)> = []
        var advancedAt: Instant = .zero
        /// True if a request has ended promptly since `takeAdvancing` was last called.
        var isAdvancing: Bool = false
    }

    /// A request that takes longer may have been refused at its deadline, and those behind it must not each wait as long.
    private static let promptTime: Duration = .milliseconds(500)

    private var lines: [Line] = []
    private var held: Set<UInt64> = []
    /// The tokens of those that go on as transactions across shards.
    private var escalated: Set<UInt64> = []

    var isEmpty: Bool { lines.isEmpty }

    func holds(_ number: UInt64) -> Bool { !held.isEmpty && held.contains(number) }

    /// - Parameter requests: in the order of their submission.
    mutating func begin(_ requests: [(number: UInt64, token: UInt64)]) {
        var indices: [Lane: Int] = [:]
        (lines, held) = ([], [])
        for request in requests {
            if let index = indices[Lane(ofToken: request.token)] {
                lines[index].rest.append(request)
                held.insert(request.number)
            } else {
                indices[Lane(ofToken: request.token)] = lines.count
                lines.append(Line(current: request))
            }
        }
    }

    mutating func renumber(_ pairs: [(old: UInt64, new: UInt64)]) {
        guard !isEmpty else { return }
        let numbers: [UInt64: UInt64] = Dictionary(pairs.map { ($0.old, $0.new) }) { $1 }
        for (old, new) in pairs where held.remove(old) != nil { held.insert(new) }
        for index in lines.indices {
            lines[index].rest = ArraySlice(lines[index].rest.map { (numbers[$0.number] ?? $0.number, $0.token) })
        }
    }

    mutating func onEscalated(_ token: UInt64) { if !isEmpty { escalated.insert(token) } }
    mutating func onConcluded(_ token: UInt64) { if !escalated.isEmpty { escalated.remove(token) } }

    func isAnyDue(isInFlight: (UInt64) -> Bool) -> Bool { lines.contains { !$0.rest.isEmpty && hasEnded($0, isInFlight) } }

    private func hasEnded(_ line: Line, _ isInFlight: (UInt64) -> Bool) -> Bool {
        !isInFlight(line.current.number) && !escalated.contains(line.current.token)
    }

    /// - Returns: the requests whose turn has come.
    mutating func takeDue(now: Instant, isInFlight: (UInt64) -> Bool) -> [UInt64] {
        var due: [UInt64] = []
        for index in lines.indices {
            while hasEnded(lines[index], isInFlight), let next = lines[index].rest.popFirst() {
                if now.since(lines[index].advancedAt) < Self.promptTime { lines[index].isAdvancing = true }
                (lines[index].current, lines[index].advancedAt) = (next, now)
                held.remove(next.number)
                if isInFlight(next.number) { due.append(next.number) }
            }
        }
        lines.removeAll(where: \.rest.isEmpty)
        return due
    }

    /// - Returns: the requests that wait only because their line is long, and so deserve more time.
    mutating func takeAdvancing() -> [UInt64] {
        var numbers: [UInt64] = []
        for index in lines.indices where exchange(&lines[index].isAdvancing, with: false) {
            numbers += [lines[index].current.number] + lines[index].rest.map(\.number)
        }
        return numbers
    }
}
