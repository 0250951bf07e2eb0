import TorcModel

extension Member {
    package static func sample(_ id: String, disk: UInt64) -> Member {
        guard let node = NodeID(id) else { preconditionFailure("not a node id: \(id)") }
        return Member(node: node, disk: DiskID(rawValue: disk))
    }
}
