import TorcModel

/// Which node leads which slots, as ranges of neighbours.
package struct SlotLeaders {
    package struct Range {
        package let first: Int
        package var last: Int
        package let primary: Member
    }

    package private(set) var ranges: [Range] = []

    /// - Parameter slots: in their order.
    package init(_ ring: any RingView, of slots: some Sequence<Slot> = Slot.all) {
        for slot in slots {
            guard let primary = ring.configuration(of: slot)?.primary else { continue }
            if let last = ranges.last, last.last == slot.index - 1, last.primary == primary {
                ranges[ranges.count - 1].last = slot.index
            } else {
                ranges.append(Range(first: slot.index, last: slot.index, primary: primary))
            }
        }
    }

    package init(only leader: Member) { ranges = [Range(first: 0, last: Slot.count - 1, primary: leader)] }

    package func led(by member: Member) -> [Range] { ranges.filter { $0.primary == member } }

    package var slots: Int { ranges.reduce(0) { $0 + $1.last - $1.first + 1 } }
}
