import TorcBase
import TorcModel
import TorcRequests

/// `GET /cluster/slots/FIRST-LAST`: what is in these slots, as a row of `SlotPiece`; it may end before the last slot, where that is
/// much. Of one slot alone, `GET /cluster/slots/N`, also what is behind a key.
package struct HTTPSlotsRequest: Equatable, Sendable {
    package static let path = "/cluster/slots/"
    package static let cutsPath: String = "/cluster/cuts"
    /// With `known` no more can be asked for at a time: the head of a request has no room for more.
    package static let knownMax = 1_024

    package let slots: ClosedRange<Int>
    /// Of one slot: behind which key; nil: from the first on.
    package let after: [UInt8]?
    /// Of each slot the version at which who asks has it; empty: all of them are wanted whole.
    package let known: [Version]
    /// The number of the `Cut` to read at. The request also says that the slots before its first are done.
    package let cut: UInt64?

    package init(slots: ClosedRange<Int>, after: [UInt8]? = nil, known: [Version] = [], cut: UInt64? = nil) {
        self.cut = cut
        self.slots = slots
        self.after = after
        self.known = known
    }

    /// What is asked of one of them.
    package func query(of slot: Int) -> SlotQuery {
        let cut: Cut? = cut.map { Cut(number: $0, slotsDone: slots.lowerBound) }
        // Of many at a time each is small: so neither a node nor its client ever has much of a ring in its memory.
        return .page(
            after: after, known: known.isEmpty ? nil : known[slot - slots.lowerBound], takesLarge: slots.count == 1, cut: cut)
    }

    /// - Parameter names: what stands behind `path`.
    init(_ names: String, _ target: HTTPTarget) throws(HTTPFault) {
        let ends = names.split(separator: "-", maxSplits: 1, omittingEmptySubsequences: false).map {
            Int($0).flatMap(Slot.init)?.index
        }
        guard let first = ends[0], let last = ends[ends.count - 1], first <= last else {
            throw HTTPFault(.badRequest, "slots are two numbers from 0 to \(Slot.count - 1), as in \(Self.path)0-99, or one")
        }
        let query = try HTTPQuery(target, known: ["after", "known", "cut"])
        let after = query["after"]
        guard after.map({ $0.count <= Limits.nameBytesMax }) ?? true else {
            throw HTTPFault(.badRequest, "after must be a key")
        }
        let known = try query.text("known").map(Self.versions) ?? []
        guard after == nil || first == last else { throw HTTPFault(.badRequest, "after goes with one slot") }
        guard known.isEmpty || known.count == last - first + 1 && known.count <= Self.knownMax else {
            throw HTTPFault(.badRequest, "known is a version for each slot, at most \(Self.knownMax), with commas")
        }
        let cut: UInt64 = try query.integer("cut", or: 0)
        self.init(slots: first...last, after: after, known: known, cut: cut == 0 ? nil : cut)
    }

    private static func version(_ text: String) throws(HTTPFault) -> Version {
        guard let version = Version(text: text) else { throw HTTPFault(.badRequest, "a version is as 3.17, not \"\(text)\"") }
        return version
    }

    private static func versions(_ text: String) throws(HTTPFault) -> [Version] {
        try text.split(separator: ",", omittingEmptySubsequences: false).map(String.init).map(version)
    }

    /// As it is asked for.
    package var target: String {
        var target = Array(Self.path.utf8)
        target += (slots.count == 1 ? "\(slots.lowerBound)" : "\(slots.lowerBound)-\(slots.upperBound)").utf8
        var mark = "?"
        func add(_ name: String) {
            target += "\(mark)\(name)=".utf8
            mark = "&"
        }
        if let after {
            add("after")
            PercentText.append(after, to: &target)
        }
        if !known.isEmpty {
            add("known")
            target += known.map(\.description).joined(separator: ",").utf8
        }
        if let cut {
            add("cut")
            target += String(cut).utf8
        }
        return String(decoding: target, as: UTF8.self)
    }
}
