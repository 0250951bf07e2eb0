@testable import TorcControl
import TorcCluster
import TorcModel
import TorcWire
import XCTest

@testable import TorcServer

final class HealthTests: XCTestCase {
    private func node(
        _ id: String, machine: Int64 = 0, host: String = "10.0.0.1", leads: UInt32? = 0, waitingFor: String? = nil,
        reports: String = "other"
    )
        -> StatusReport.Node
    {
        let record = RingRecord(
            member: Member(node: NodeID(id)!, disk: DiskID(rawValue: 1)), address: NodeAddress(host: host, port: 1), zone: "",
            weight: 1,
            incarnation: 1, status: .active)
        let status = leads.map {
            NodeStatus(
                targets: 0, holds: 0, leads: $0, keys: 0, keysLed: 0, bytes: 0,
                waiting: waitingFor.map { [.init(what: "x", waitingFor: $0)] } ?? [],
                notes: StatusNotes(figures: [.init(name: "machine", value: machine), .init(name: reports, value: 1)]))
        }
        return StatusReport.Node(record: record, liveness: .alive, targets: 0, status: status)
    }

    private func summary(_ nodes: [StatusReport.Node], tolerates: Int, full: [NodeID] = []) -> String {
        var redundancy = Redundancy()
        redundancy.failuresTolerated = tolerates
        return RingSummary(nodes, redundancy: redundancy, fullNodes: full).text
    }

    func test_summary_whileAnythingIsRefused_doesNotSayThatAllIsServed() {
        XCTAssertEqual(
            summary(
                [node("a", leads: 16_384), node("b", reports: "requests_shed"), node("c", reports: "broken_links")], tolerates: 1),
            "All 3 nodes are up. b is overloaded, so some requests are refused. A link between nodes is broken.")
        XCTAssertEqual(
            summary([node("a", leads: 12_288), node("b"), node("c", leads: nil)], tolerates: 0),
            "c is not answering. 25 % of the slots are waiting for a new leader. One more failure stops writes. Start it, or check the network."
        )
        XCTAssertEqual(
            summary([node("a", leads: 16_384), node("b"), node("c")], tolerates: 1, full: [NodeID("b")!]),
            "All 3 nodes are up. b is out of space, so writes that add data are refused. Free some space, or delete keys."
        )
        XCTAssertEqual(
            summary([node("a", leads: 16_384, waitingFor: "an operator")], tolerates: 0),
            "The only node is up. Some keys are unavailable. Disks were lost, or copies differ: run torc REPAIR to see what can be done."
        )
    }

    func test_machines_warnOnlyOfCopiesThatShareOne() {
        func warning(_ machines: [Int64], slots: [[Int]], host: String = "10.0.0.1") -> String? {
            let nodes = machines.enumerated().map { node("n\($0)", machine: $1, host: host) }
            let counts = Dictionary(uniqueKeysWithValues: slots.map { ($0.map { nodes[$0].record.member }, 10) })
            return Machines.warning(about: nodes, slotCounts: counts, replicas: 3)
        }
        XCTAssertNil(warning([1, 1, 2, 3], slots: [[0, 2, 3], [1, 2, 3]]))
        XCTAssertNil(warning([1, 1, 1], slots: [[0, 1, 2]], host: "127.0.0.1"))
        XCTAssertEqual(warning([1, 1, 2], slots: [[0, 1, 2]])?.hasSuffix("at least 3 machines"), true)
        XCTAssertEqual(
            warning([1, 1, 2, 3], slots: [[0, 1, 2], [1, 2, 3]]),
            "10 slots have several copies on one machine (n0 and n1), which would fail together: "
                + "give each machine its own -zone, and restart the nodes one by one")
    }
}
