import TorcModel

extension RingRecord {
    /// An active node with defaults for all that a test does not care about.
    package static func sample(
        _ id: String, disk: UInt64 = 1, host: String = "127.0.0.1", port: UInt16 = 7000, zone: String = "",
        weight: UInt16 = 1, incarnation: UInt64 = 1, status: Status = .active
    ) -> RingRecord {
        guard let node = NodeID(id) else { preconditionFailure("not a node id: \(id)") }
        return RingRecord(
            member: Member(node: node, disk: DiskID(rawValue: disk)),
            address: NodeAddress(host: host, port: port), zone: zone, weight: weight,
            incarnation: incarnation, status: status)
    }
}
