import TorcBase
import TorcModel

/// What an operator hears of a node that is of no ring yet, and waits for others.
///
/// Invariant: nothing is said before `patience` is over, and the same again only after `reminder`; but where the list leads to
/// this node alone, that is said at once.
struct FoundingWatch {
    /// So long a start may go on without a word of what it waits for.
    private static let patience = Duration.seconds(3)
    /// What stands still is said again.
    private static let reminder = Duration.seconds(60)

    enum News: Equatable {
        case waits(String)
        /// Nobody else will ever be at the addresses of the list.
        case isHopeless(String)
    }

    /// How the founding stands, and when that is to be said.
    private var present: (state: Founding.State, dueAt: Instant)?

    /// As of the last call of `news`.
    var state: Founding.State? { present?.state }

    /// - Parameters:
    ///   - place: where the node's data is.
    ///   - replicas: this node's `-replicas`.
    ///   - layout: this node's `-db0`.
    mutating func news(
        of founding: Founding, now: Instant, place: String, replicas: Int, layout: DatabaseLayout = .sharded
    ) -> News? {
        let state = founding.state(now: now)
        if state != present?.state { present = (state, now + (state == .isAlone ? .zero : Self.patience)) }
        guard let present, now >= present.dueAt,
            let words = Self.words(for: state, of: founding, now: now, place) ?? Self.mismatch(in: founding, now: now, replicas)
                ?? Self.mismatch(in: founding, now: now, layout)
        else { return nil }
        if state == .isAlone, founding.list.allSatisfy(\.isFixed) { return .isHopeless(words) }
        self.present?.dueAt = now + Self.reminder
        return .waits(words)
    }

    private static func mismatch(in founding: Founding, now: Instant, _ replicas: Int) -> String? {
        guard let other = founding.cofounders(now: now)?.first(where: { $0.replicas != replicas }) else { return nil }
        return "cannot found the ring: this node has -replicas \(replicas) and \(other.record.node) has -replicas "
            + "\(other.replicas). Start all nodes of the -join list with the same number"
    }

    private static func mismatch(in founding: Founding, now: Instant, _ layout: DatabaseLayout) -> String? {
        guard let other = founding.cofounders(now: now)?.first(where: { $0.layout.joined(with: layout) == nil }) else {
            return nil
        }
        let (own, others): (String, String) = (layout.flag(against: other.layout), other.layout.flag(against: layout))
        return "cannot found the ring: this node has \(own) and \(other.record.node) has \(others). "
            + "Start all nodes of the -join list with the same \(own.prefix { $0 != " " })"
    }

    private static func words(for state: Founding.State, of founding: Founding, now: Instant, _ place: String) -> String? {
        let list = founding.list.map(\.description).joined(separator: ",")
        switch state {
        case .founds: return nil
        case .joins:
            guard founding.meetsNoRing(now: now) else { return nil }
            return
                "waits for those of -join \(list), which are of no ring yet either. They make one where the -join list of each "
                + "names them all; else start one of them without -join"
        case .asks:
            return "all of -join \(list) are there and of no ring, but not all leave it to this node to make one: "
                + "the -join lists of all must lead to the same nodes. Else start one of them without -join"
        case .isAlone:
            return "-join \(list) leads to this node alone, and it is of no ring yet (data in \(place)): "
                + "to make a new ring start it once without -join; to join one give the address of a member"
        case .leaves(let node): return "waits for \(node) to make the first ring"
        case .awaits(let missing):
            return "all of -join make the first ring together, and these do not answer yet: "
                + missing.map(\.description).joined(separator: ", ")
                + ". If they never will, start one node without -join: it makes the ring and the others join it"
        }
    }
}

extension NodeAddress {
    /// Leads to the same place for ever: a number, or localhost. A name may come to lead elsewhere.
    fileprivate var isFixed: Bool {
        host == "localhost" || host.contains(":") || host.utf8.allSatisfy { $0 == 0x2E || (0x30...0x39).contains($0) }
    }
}
