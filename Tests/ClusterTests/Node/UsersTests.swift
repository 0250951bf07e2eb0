@testable import TorcControl
import TorcAdmin
import TorcBase
import TorcInterface
import TorcModel
import TorcRequests
import TorcWire
import XCTest

@testable import TorcCluster
@testable import TorcCoordination

final class UsersTests: XCTestCase {
    private static let slots = (TestNodes.slots + [RingUsers.slot]).sorted()
    private let nodes = TestNodes()
    private var ends: [UserChangeResult] = []

    /// Each adds a byte to the book, all at once.
    private func change(at hosts: [TestHost]) {
        ends = []
        for (number, host) in hosts.enumerated() {
            nodes.turn(host) { node in
                node.changeUsers({ book, write in write((book ?? []) + [UInt8(number)]) }) { self.ends.append($0) }
            }
        }
        XCTAssertTrue(nodes.run(until: { self.ends.count == hosts.count }))
    }

    func test_name_isNoKey_inTheSlotOfTheHistory() {
        XCTAssertTrue(OwnEntry.isName(RingUsers.name))
        XCTAssertEqual(RingUsers.slot, RingHistory.slot)
    }

    func test_changesAtOnce_allHold_everywhereWhenTheyAreAnswered() {
        let ring = nodes.makeRing(4, slots: Self.slots)
        change(at: ring)
        XCTAssertEqual(ends, [.done, .done, .done, .done])
        for host in ring { XCTAssertEqual(host.node?.users?.book.sorted(), [0, 1, 2, 3]) }
    }

    func test_whoJoinsOrWasAway_hasThemWhenItSaysThatItKnowsThem() throws {
        let ring = nodes.makeRing(3, slots: Self.slots)
        change(at: [ring[0]])
        nodes.kill(ring[1])
        nodes.run(for: .seconds(3))
        change(at: [ring[0]])
        var settings = TestNodes.settings(4)
        settings.slots = Self.slots
        var known: [[UInt8]?] = []
        for host in [try nodes.restart(ring[1]), nodes.join(settings, through: ring[0])] {
            let node = try XCTUnwrap(host.node)
            XCTAssertFalse(node.knowsUsers)
            node.onUsers = { [unowned node] _ in if node.knowsUsers { known.append(node.users?.book) } }
        }
        nodes.run(for: .seconds(5))
        XCTAssertEqual(known, [[0, 0], [0, 0]])
    }

    func test_node_thatStartsAlone_hasThemFromItsDisk() throws {
        let ring = nodes.makeRing(3, slots: Self.slots)
        change(at: [ring[0]])
        for host in ring { nodes.kill(host) }
        XCTAssertEqual(try nodes.restart(ring[2]).node?.users?.book, [0])
    }

    func test_entry_thatWasSetBack_isWrittenAgain() {
        let ring = nodes.makeRing(3, slots: Self.slots)
        change(at: [ring[0]])
        var outcomes: [Outcome] = []
        for operation in [TorcRequests.Operation.delete, .get] {
            nodes.turn(ring[0]) { $0.coordinator.ask(operation, of: RingUsers.name) { outcomes.append($0) } }
            nodes.run(for: .seconds(3))
        }
        guard case .written = outcomes.first, case .found(let entry) = outcomes.last else { return XCTFail("lost") }
        XCTAssertEqual(try RingUsers(entry: entry.value).book, [0])
    }

    func test_firstUsers_whileANodeIsAway_areRefused() {
        let ring = nodes.makeRing(3, slots: Self.slots)
        nodes.kill(ring[1])
        change(at: [ring[0]])
        XCTAssertEqual(ends, [.failed("\(ring[1].id) is away: start or forget it first")])
    }
}
