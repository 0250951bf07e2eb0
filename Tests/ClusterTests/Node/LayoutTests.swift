import TorcModel
import TorcTestStore
import TorcWire
import XCTest

@testable import TorcCluster

/// How nodes come to agree on where database 0 is.
final class LayoutTests: XCTestCase {
    private let nodes = TestNodes()

    private func settings(_ number: Int, _ layout: DatabaseLayout) -> NodeSettings {
        var settings: NodeSettings = TestNodes.settings(number)
        settings.layout = layout
        return settings
    }

    private func start(_ layouts: [DatabaseLayout]) -> [TestHost] {
        let all: [NodeSettings] = layouts.enumerated().map { settings($0 + 1, $1) }
        return all.map { nodes.start($0, list: all.map(\.address)) }
    }

    func test_joiner_takesTheRingsLayoutBeforeItServes_andSaysSo() {
        for (ring, flag) in [(DatabaseLayout.single, DatabaseLayout.auto), (.always, .single)] {
            let nodes = TestNodes()
            let joiner: TestHost = nodes.join(settings(2, flag), through: nodes.found(settings(1, ring)))
            var served: Set<DatabaseLayout> = []
            joiner.node?.onUsers = { [weak node = joiner.node] _ in if let node, node.knowsUsers { served.insert(node.layout) } }
            XCTAssertTrue(nodes.run(until: { joiner.readyIn != nil }))
            XCTAssertEqual(served, [ring])
            XCTAssertTrue(joiner.notices.contains { $0.contains("founded with -db0 \(ring.choice)") }, "\(joiner.notices)")
        }
    }

    func test_list_withOneLayout_foundsIt() {
        let hosts: [TestHost] = start([.single, .single, .single])
        XCTAssertTrue(nodes.run(until: { hosts.allSatisfy { $0.readyIn != nil } }))
        XCTAssertEqual(hosts.map { $0.node?.layout }, [.single, .single, .single])
    }

    func test_list_inWhichOneNodeHasShardingAlways_foundsThat() {
        let hosts: [TestHost] = start([.auto, .always, .auto])
        XCTAssertTrue(nodes.run(until: { hosts.allSatisfy { $0.readyIn != nil } }))
        XCTAssertEqual(hosts.map { $0.node?.layout }, [.always, .always, .always])
    }

    func test_list_withDifferentLayouts_foundsNothingAndSaysWhy() {
        let hosts: [TestHost] = start([.auto, .single])
        nodes.run(for: .seconds(10))
        XCTAssertEqual(hosts.compactMap { $0.node?.ringID }, [])
        XCTAssertTrue(hosts[0].notices.contains { $0.contains("node2 has -db0 single") }, "\(hosts[0].notices)")
    }

    func test_restart_withAnotherFlag_keepsTheLayout() throws {
        let first: TestHost = nodes.found(settings(1, .single))
        nodes.run(for: .seconds(1))
        nodes.kill(first)
        XCTAssertEqual(try nodes.restart(first, settings(1, .auto)).node?.layout, .single)
    }

    func test_restart_beforeTheStoreHadTheSettings_goesByTheDataFolder() throws {
        var stored: NodeSettings = settings(1, .auto)
        stored.storedLayout = .single
        XCTAssertEqual(try nodes.start(stored, with: TestStore(), (TestNodes.ring, 1)).node?.layout, .single)
    }

    func test_nodeThatRedirectsClients_endsBeforeItJoins() {
        var redirecting: NodeSettings = settings(2, .auto)
        redirecting.redirectsClients = true
        let joiner: TestHost = nodes.join(redirecting, through: nodes.found(settings(1, .single)))
        XCTAssertTrue(nodes.run(until: { joiner.exitCode == 1 }))
        XCTAssertNil(joiner.remembered)
    }
}
