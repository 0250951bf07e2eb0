import TorcBase
import TorcModel
import TorcUV
import TorcWire

/// Tells which nodes share a machine, by the kernel's boot id. Containers on one host have the same, whatever their addresses.
enum Machines {
    private static let figureName: String = "machine"

    /// 48 bits of the boot id, which JavaScript reads exactly. Nil if the process may not read it.
    static let ownFigure: StatusNotes.Figure? = {
        guard let text = BlockingFile.text(at: "/proc/sys/kernel/random/boot_id"), text.count >= 36 else { return nil }
        return Int64(text.prefix(36).suffix(12), radix: 16).map { StatusNotes.Figure(name: figureName, value: $0) }
    }()

    /// Nil if no slot has two copies on one machine, and for a ring on loopback, which is plainly a trial.
    static func warning(about nodes: [StatusReport.Node], slotCounts: [[Member]: Int], replicas: Int) -> String? {
        guard !nodes.allSatisfy({ isLoopback($0.record.address) }) else { return nil }
        var machines: [NodeID: Int64] = [:]
        for node in nodes where !node.record.isReader {
            machines[node.record.node] = node.status?.notes.figures.first { $0.name == figureName }?.value
        }
        var (slots, sharing): (Int, Set<NodeID>) = (0, [])
        for (members, count) in slotCounts {
            let known: [NodeID] = members.map(\.node).filter { machines[$0] != nil }
            let shared: [NodeID] = known.filter { node in known.contains { $0 != node && machines[$0] == machines[node] } }
            if !shared.isEmpty { slots += count }
            sharing.formUnion(shared)
        }
        guard slots > 0 else { return nil }
        let remedy: String =
            Set(machines.values).count < replicas
            ? "run nodes on at least \(replicas) machines" : "give each machine its own -zone, and restart the nodes one by one"
        return
            "\(slots) \(slots == 1 ? "slot has" : "slots have") several copies on one machine (\(RingSummary.list(sharing.sorted()))), "
            + "which would fail together: \(remedy)"
    }

    private static func isLoopback(_ address: NodeAddress) -> Bool {
        address.host == "localhost" || SocketAddress(ip: address.host, port: address.port)?.isLoopback == true
    }
}
