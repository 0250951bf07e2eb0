/// A read that is valid once a majority has confirmed its round or a later one (`Confirmations.ask`).
protocol AwaitsRound: AnyObject {
    var round: UInt64 { get }
    /// True in a group of one.
    var needsNobody: Bool { get }
    /// Bytes of the values that it holds.
    var size: Int { get }
}

/// The reads that wait for confirmations, by round. A confirmation skips later rounds, so each read is examined about once.
struct RoundQueue<Read: AwaitsRound> {
    /// Reads whose round no member has confirmed yet, rounds ascending.
    private var asked: [Read] = []
    /// Reads whose round some member has confirmed, but no majority yet; and reads that need no confirmation.
    private var others: [Read] = []
    /// Bytes of the values that they hold.
    private(set) var bytes = 0

    var isEmpty: Bool { asked.isEmpty && others.isEmpty }
    var hasOthers: Bool { !others.isEmpty }

    /// - Precondition: rounds do not decrease.
    mutating func append(_ read: Read) {
        bytes += read.size
        if read.needsNobody { others.append(read) } else { asked.append(read) }
    }

    /// Removes the finished reads among `others` and the rounds up to `round`.
    /// - Parameter isDone: may change the read's size.
    mutating func take(through round: UInt64, where isDone: (Read) -> Bool) {
        let count = asked.prefix { $0.round <= round }.count
        removeOthers(where: isDone)
        guard count > 0 else { return }
        for read in asked[..<count] where !Self.isOver(read, isDone, &bytes) { others.append(read) }
        if count == asked.count { asked.removeAll(keepingCapacity: true) } else { asked.removeFirst(count) }
    }

    mutating func removeAll(where isDone: (Read) -> Bool) {
        removeOthers(where: isDone)
        asked.removeAll { Self.isOver($0, isDone, &bytes) }
    }

    func filter(_ matches: (Read) -> Bool) -> [Read] { others.filter(matches) + asked.filter(matches) }

    private mutating func removeOthers(where isDone: (Read) -> Bool) {
        guard !others.isEmpty else { return }
        others.removeAll { Self.isOver($0, isDone, &bytes) }
    }

    private static func isOver(_ read: Read, _ isDone: (Read) -> Bool, _ bytes: inout Int) -> Bool {
        bytes -= read.size
        if isDone(read) { return true }
        bytes += read.size
        return false
    }
}
