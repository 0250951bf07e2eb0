import TorcBase
import TorcWire

/// The peers that keep refusing this node because they speak another protocol.
struct ProtocolRefusals {
    /// A peer is dialled at least once a second. One that has not refused for this long is down, or upgraded.
    private static let lifetime: Duration = .seconds(5)

    /// By the peer's id, or by the address of a seed that is no known node.
    private var latest: [String: (other: OtherProtocol, at: Instant)] = [:]

    /// - Returns: what to log, if it is news.
    mutating func onRefusal(by peer: String, speaking other: OtherProtocol, now: Instant) -> String? {
        latest = current(now: now)
        return latest.updateValue((other, now), forKey: peer)?.other == other ? nil : other.warning(about: [peer])
    }

    mutating func forget(_ peer: String) { latest[peer] = nil }

    func warnings(now: Instant) -> [String] {
        Dictionary(grouping: current(now: now), by: \.value.other).map { $0.warning(about: $1.map(\.key).sorted()) }.sorted()
    }

    private func current(now: Instant) -> [String: (other: OtherProtocol, at: Instant)] {
        latest.filter { now.since($0.value.at) < Self.lifetime }
    }
}
