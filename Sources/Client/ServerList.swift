import TorcProtocol

/// The servers that a client knows, and which to try next.
///
/// A round begins with a request that finds no connection and ends with an answer: in a round each server is
/// tried once, those that were given first, then those learned from the ring.
struct ServerList {
    /// All nodes have the same users, so after so many the others are spared. One alone may be cut off, with an old password.
    private static let wrongPasswordsMax = 2

    private let given: [NodeAddress]
    private var learned: [NodeAddress] = []
    private var failures: [(server: NodeAddress, reason: String, denial: TorcError.Denial?)] = []

    init(_ given: [NodeAddress]) { self.given = given }

    /// Whether the user named it.
    func isGiven(_ server: NodeAddress) -> Bool { given.contains(server) }

    /// The first server that has not failed in this round.
    var next: NodeAddress? { untried.first }

    /// Whether there is one to go on with when `server` fails.
    func hasOther(than server: NodeAddress) -> Bool { untried.contains { $0 != server } }

    private var untried: [NodeAddress] {
        guard failures.count(where: { $0.denial == .wrongPassword }) < Self.wrongPasswordsMax else { return [] }
        return (given + learned).filter { server in !failures.contains { $0.server == server } }
    }

    mutating func beginRound() { failures = [] }

    mutating func fail(_ server: NodeAddress, _ reason: String, _ denial: TorcError.Denial?) {
        failures.append((server, reason, denial))
    }

    mutating func learn(_ servers: [NodeAddress]) {
        learned = servers.filter { !given.contains($0) }
    }

    /// The first of this round. It says more than that other servers are away.
    var denial: TorcError? {
        failures.first { $0.denial != nil }.map { TorcError(.refused, "\($0.server): \($0.reason)", denial: $0.denial) }
    }

    /// Why no server is left, in one line.
    var complaint: TorcError {
        let reasons = failures.map { "\($0.server): \($0.reason)" }
        return denial ?? TorcError(.unavailable, "unavailable: no server answers (\(reasons.joined(separator: "; ")))")
    }
}
