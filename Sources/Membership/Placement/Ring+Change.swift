import TorcAdmin
import TorcModel

/// Why a change of the ring is refused.
package struct RefusedChange: Error, Equatable {
    /// A message for the operator.
    package let reason: String

    package init(reason: String) { self.reason = reason }
}

extension Ring {
    /// The ring as it would be after `change`.
    package func after(_ change: RingChange) throws(RefusedChange) -> Ring {
        switch change {
        case .none, .settings: return self
        case .join(let node, let weight, let zone):
            guard (1...Int(RingRecord.weightMax)).contains(weight) else {
                throw RefusedChange(reason: "a weight is a whole number from 1 to \(RingRecord.weightMax), not \(weight)")
            }
            guard zone.utf8.count <= RingRecord.zoneLengthMax else {
                throw RefusedChange(reason: "the name of a zone has at most \(RingRecord.zoneLengthMax) bytes")
            }
            if let known = record(of: node), known.status < .down || known.status == .leaving {
                throw RefusedChange(reason: "\(node) is in the ring already: a new node needs another id")
            }
            let newcomer = RingRecord(
                member: Member(node: node, disk: DiskID(rawValue: 0)), address: NodeAddress(host: "", port: 0), zone: zone,
                weight: UInt16(weight), incarnation: 0, status: .active)
            return Ring(records.filter { $0.node != node } + [newcomer])
        case .leave(let node):
            guard let known = record(of: node), known.status != .gone else {
                throw RefusedChange(reason: "there is no node \(node) in this ring")
            }
            guard records.contains(where: { $0.node != node && $0.takesPlaces }) else {
                throw RefusedChange(reason: "\(node) is the last node: no other could take its slots")
            }
            return Ring(records.map { $0.node == node ? $0.with(status: .leaving) : $0 })
        }
    }
}
