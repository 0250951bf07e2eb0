import TorcClient
import TorcModel

/// What a restart reads from a status.
extension TorcStatus {
    /// How many copies each key has.
    var copies: Int {
        let replicas: Int = ring.first { $0.name == "replicas" }.flatMap { Int($0.value) } ?? 0
        return min(replicas, nodes.count { !$0.isReader })
    }

    /// True if every slot has a leader. A leader that has just lost its followers still claims its slots, so they must answer too.
    var servesAllSlots: Bool {
        nodes.reduce(0) { $0 + min($1.leads ?? 0, UInt64(Slot.count)) } >= UInt64(Slot.count)
            && nodes.count { $0.answers && !$0.isReader } > copies / 2
    }
}

extension TorcStatus.Node {
    var answers: Bool { holds != nil }
    var address: NodeAddress? { NodeAddress(addr) }
    var host: String { address?.host ?? "" }
    /// 0 if the node does not report it.
    var peerProtocol: Int { figure("peer_protocol").flatMap { Int($0) } ?? 0 }
    var keepsDataOnlyInMemory: Bool { figure("resident_bytes") != nil && figure("disk_bytes") == nil }
}
