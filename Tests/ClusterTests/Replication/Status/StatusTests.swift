import TorcBase
import TorcModel
import TorcWire
import XCTest

@testable import TorcCluster
@testable import TorcServing
@testable import TorcReplication

final class StatusTests: XCTestCase {
    private let nodes = TestNodes()

    /// What is not looked at, since it did not change, has nothing to say for itself; what the node counts is what is
    /// there.
    private func check(for span: Duration, _ states: inout Set<Bool>) {
        let end = nodes.now + span
        while nodes.now < end {
            nodes.run(for: .milliseconds(10))
            for host in nodes.hosts where host.isRunning {
                guard let service = host.node?.service, case let replicator = service.replicator else { continue }
                XCTAssertEqual(service.exceededBounds.map(\.what), [])
                let said = Set(replicator.reporter.waitingSlots().values.flatMap { $0.values.joined() })
                let waiting = Set(
                    replicator.configuredReplicas.filter { replicator.reporter.waiting(for: $0) != nil }.flatMap(\.slots))
                XCTAssertEqual(said, waiting)
                states.insert(waiting.isEmpty)
            }
        }
    }

    func test_whateverHappens_statusNamesEverySlotThatWaits() {
        var states: Set<Bool> = []
        let first = nodes.found()
        for number in 2...4 {
            nodes.join(TestNodes.settings(number), through: first)
            check(for: .seconds(2), &states)
        }
        nodes.kill(nodes.hosts[1])
        check(for: .seconds(8), &states)
        nodes.turn(nodes.hosts[2]) { $0.leave() }
        check(for: .seconds(4), &states)
        XCTAssertEqual(states, [true, false])
    }
}
