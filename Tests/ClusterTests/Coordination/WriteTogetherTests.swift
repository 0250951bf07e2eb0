import TorcBase
import TorcModel
import TorcWire
import XCTest

@testable import TorcCluster
@testable import TorcCoordination
@testable import TorcServing
@testable import TorcReplication

/// SETs that go into the log together at the primary, in virtual time.
final class WriteTogetherTests: XCTestCase {
    private typealias Pair = (key: [UInt8], value: [UInt8])

    private static let pendingWritesMax = 8_192

    private var nodes = TestNodes()
    private let key = TestNodes.keys[0]
    private var slot: Slot { Slot(key: key) }
    /// Another one of the same slot.
    private var neighbour: [UInt8] { Array("{".utf8) + key + Array("}".utf8) }

    override func setUp() { makeRing() }

    override func tearDown() {
        for host in nodes.hosts {
            XCTAssertEqual(host.answeredTwice, [], "answered twice")
            XCTAssertEqual(host.node?.service.exceededBounds.map(\.what), [])
        }
    }

    private func makeRing(isPersistent: Bool = true) {
        nodes = TestNodes()
        nodes.isPersistent = isPersistent
        _ = nodes.makeRing(3) { $0.replication.pendingWritesMax = Self.pendingWritesMax }
        nodes.run(for: .seconds(3))
    }

    private func replica(_ host: TestHost) throws -> Replica { try XCTUnwrap(host.node).replicator.replica(slot) }

    private func leads(_ host: TestHost) -> Bool { (try? replica(host))?.leadership?.phase == .open }

    private func primary() throws -> TestHost { try XCTUnwrap(nodes.hosts.first(where: leads)) }

    private func write(
        _ host: TestHost, _ pairs: [Pair], at consistency: Consistency = .quorum, token: UInt64 = 100
    ) -> Int {
        var count = 0
        nodes.turn(host) { _ in count = host.writeTogether(pairs, at: consistency, token: token) }
        return count
    }

    /// The versions of those that took effect, in the order in which they were asked for.
    private func versions(_ host: TestHost) -> [Version] {
        host.answers.sorted { $0.key < $1.key }.compactMap {
            if case .written(let version, _, .none) = $0.value { version } else { nil }
        }
    }

    private func value(_ key: [UInt8], at host: TestHost) -> [UInt8]? { host.store.table(of: slot)[key]?.value }

    private func checkAllHave(_ key: [UInt8], _ value: [UInt8]?, line: UInt = #line) {
        let haveIt = { self.nodes.hosts.allSatisfy { self.value(key, at: $0) == value } }
        XCTAssertTrue(nodes.run(until: haveIt, within: .seconds(2)), line: line)
    }

    // MARK: At the primary

    func test_atThePrimary_theyGoIn_andEachIsAnsweredOnce() throws {
        let host = try primary()
        let pairs: [Pair] = [
            (key, [1]), (neighbour, []), (key, [UInt8](repeating: 2, count: LogEntry.smallValueBytesMax)), (neighbour, [3]),
        ]
        XCTAssertEqual(write(host, pairs), 4)
        let entered = try replica(host).log.entries(after: replica(host).log.commit)
        XCTAssertEqual(entered.map { $0.withSmallValue { key, _ in Array(key) } }, pairs.map(\.key))
        XCTAssertEqual(host.node?.coordinator.requestsInFlight, 4)
        XCTAssertTrue(host.answers.isEmpty, "nobody else has them")
        // One of the others is enough.
        let silent = try XCTUnwrap(nodes.hosts.first { $0 !== host })
        nodes.isSilenced = { $0 === silent }
        XCTAssertTrue(nodes.run(until: { host.answers.count == 4 }, within: .milliseconds(100)))
        XCTAssertEqual(host.answers.keys.sorted(), Array(100..<104))
        XCTAssertEqual(versions(host), entered.map(\.version))
        XCTAssertEqual(host.node?.coordinator.requestsInFlight, 0)
        checkAllHave(key, pairs[2].value)
        checkAllHave(neighbour, [3])
    }

    /// Where nothing has to be synced they are done as soon as they are in the log, before their coordinator knows of
    /// them.
    func test_doneAtOnce_theyAreAnsweredWhenTheTurnEnds() throws {
        makeRing(isPersistent: false)
        let host = try primary()
        nodes.turn(host) { _ in
            XCTAssertEqual(host.writeTogether([(key, [1]), (key, [2])], at: .one, token: 100), 2)
            XCTAssertTrue(host.answers.isEmpty)
        }
        XCTAssertEqual(versions(host).count, 2)
        checkAllHave(key, [2])
    }

    func test_whatFollowsInTheTurn_findsThem() throws {
        let host = try primary()
        nodes.turn(host) { node in
            XCTAssertEqual(host.writeTogether([(key, [1]), (key, [2])], token: 100), 2)
            node.submit(.append([3]), key: key, consistency: .quorum, token: 102)
        }
        checkAllHave(key, [2, 3])
    }

    // MARK: Elsewhere

    func test_atAnother_theyAreSentToThePrimary() throws {
        let host = try primary()
        for (index, other) in nodes.hosts.filter({ $0 !== host }).enumerated() {
            let value = [UInt8(index)]
            XCTAssertEqual(write(other, [(neighbour, [9]), (key, value)]), 0, "another one leads")
            XCTAssertEqual(other.node?.coordinator.requestsInFlight, 2)
            XCTAssertTrue(nodes.run(until: { other.answers.count == 2 }, within: .milliseconds(200)))
            XCTAssertEqual(versions(other).count, 2)
            checkAllHave(key, value)
        }
    }

    func test_whileTheSlotIsClosed_theyWait() throws {
        let host = try primary()
        let leadership = try XCTUnwrap(replica(host).leadership)
        let members = try XCTUnwrap(replica(host).configuration).members
        // It may have been seen to lead steadily before.
        XCTAssertEqual(write(host, [(key, [0])]), 1)
        nodes.run(for: .milliseconds(200))
        for (index, phase) in [Leadership.Phase.opening, .closing(next: members, since: nodes.now)].enumerated() {
            let token = UInt64(200 + index)
            nodes.turn(host) { node in
                leadership.phase = phase
                XCTAssertEqual(host.writeTogether([(key, [1])], token: token), 0, "\(phase)")
                leadership.phase = .open
                node.service.admission.resume(leadership.replica)
            }
            XCTAssertTrue(nodes.run(until: { host.answers[token] != nil }, within: .milliseconds(200)), "\(phase)")
        }
        XCTAssertEqual(versions(host).count, 3)
    }

    func test_oneThatIsTooLargeForTheShortWay_keepsItsPlace() throws {
        let host = try primary()
        let long = [UInt8](repeating: 1, count: LogEntry.smallValueBytesMax + 1)
        XCTAssertEqual(write(host, [(key, [1]), (key, long), (neighbour, long), (neighbour, [2])]), 4)
        checkAllHave(key, long)
        checkAllHave(neighbour, [2])
        XCTAssertEqual(versions(host), versions(host).sorted())
        XCTAssertEqual(host.answers.count, 4)
    }

    func test_whereNoMajorityAnswers_asManyGoInAsMayWait_andAreGivenUpInTime() throws {
        let host = try primary()
        nodes.isSilenced = { $0 !== host }
        let most = Self.pendingWritesMax
        XCTAssertEqual(write(host, [Pair](repeating: (key, [1]), count: most + 1)), most)
        XCTAssertEqual(write(host, [(key, [1])], token: 50_000), 0)
        XCTAssertEqual(host.answers.count, 0)
        nodes.run(for: .seconds(3))
        for token in [100 + UInt64(most), 50_000] {
            guard case .busy? = host.answers[token] else { return XCTFail("\(String(describing: host.answers[token]))") }
        }
        XCTAssertEqual(host.answers.count, most + 2)
        for token in 100..<100 + UInt64(most) {
            guard case .unknown? = host.answers[token] else { return XCTFail("\(token)") }
            // It is in the log, and may yet be committed.
        }
        XCTAssertEqual(host.node?.coordinator.requestsInFlight, 0)
    }

    func test_moreThanTheLogTakes_waitAtTheGate_andRunInOrderAsItDrains() throws {
        let host = try primary()
        let count = 3 * Self.pendingWritesMax + 1
        _ = write(host, [Pair](repeating: (key, [1]), count: count))
        // Less than the three ticks that would also resume them.
        nodes.run(for: .milliseconds(90))
        XCTAssertEqual(versions(host).count, count)
        XCTAssertEqual(versions(host), versions(host).sorted())
    }

    /// Nobody hears of them before the node has told how far they have come.
    func test_moreThanANodeCarries_areRefusedWhenTheTurnEnds() throws {
        let host = try XCTUnwrap(nodes.hosts.first { !leads($0) })
        nodes.isSilenced = { $0 !== host }
        let most = UInt64(Limits.requestsInFlightMax)
        nodes.turn(host) { _ in
            XCTAssertEqual(host.writeTogether([Pair](repeating: (key, [1]), count: Int(most) + 1), token: 100), 0)
            XCTAssertTrue(host.answers.isEmpty)
        }
        XCTAssertEqual(Array(host.answers.keys), [100 + most])
        guard case .busy? = host.answers[100 + most] else { return XCTFail("\(host.answers)") }
    }

    // MARK: When the slot changes hands

    /// - Returns: who leads the slot instead of `old`, which nobody hears.
    private func takeOver(from old: TestHost) throws -> TestHost {
        nodes.isSilenced = { $0 === old }
        let isTaken = { self.nodes.hosts.contains { $0 !== old && self.leads($0) } }
        XCTAssertTrue(nodes.run(until: isTaken, within: .milliseconds(1_500)))
        XCTAssertTrue(old.answers.isEmpty, "it cannot know what became of them: \(old.answers)")
        return try XCTUnwrap(nodes.hosts.first { $0 !== old && leads($0) })
    }

    /// What `old` says is heard again, and all that it entered is answered.
    private func bringBack(_ old: TestHost, _ count: Int) {
        nodes.closeLinks(of: old)
        nodes.isSilenced = { _ in false }
        XCTAssertTrue(nodes.run(until: { old.answers.count == count }, within: .seconds(2)))
        XCTAssertEqual(versions(old).count, count, "\(old.answers)")
    }

    /// As it will be remembered, if the epoch ends now.
    private func entered(_ host: TestHost) throws -> [RememberedRequest] {
        try replica(host).log.entries(after: replica(host).log.commit).map(\.remembered)
    }

    private func remembered(_ host: TestHost) throws -> [RememberedRequest] { try replica(host).requests?.remembered ?? [] }

    func test_primaryThatLosesTheSlot_beforeAnotherHasThem_hasThemDoneByTheNext() throws {
        let old = try primary()
        nodes.isSilenced = { $0 === old }
        let epoch = try replica(old).epoch
        XCTAssertEqual(write(old, [(key, [1]), (neighbour, [2]), (key, [3])]), 3)
        let requests = try entered(old).map(\.request)
        XCTAssertEqual(requests.count, 3)
        XCTAssertEqual(try remembered(old), [], "it answers them as it commits them")
        let new = try takeOver(from: old)
        XCTAssertEqual(try remembered(new), [])
        bringBack(old, 3)
        XCTAssertEqual(try remembered(new).map(\.request), requests, "in their order, each once")
        XCTAssertEqual(versions(old), try remembered(new).map(\.version))
        XCTAssertGreaterThan(try XCTUnwrap(versions(old).first).epoch, epoch)
        checkAllHave(key, [3])
        checkAllHave(neighbour, [2])
    }

    /// Their primary asks all members, also after they are committed: so they may be sent again in a later epoch.
    func test_atAll_theyAreRememberedAsTheyAreEntered() throws {
        let host = try primary()
        XCTAssertEqual(write(host, [(key, [1]), (key, [2])], at: .all), 2)
        let requests = try entered(host).map(\.request)
        XCTAssertEqual(requests.count, 2)
        XCTAssertEqual(try remembered(host).map(\.request), requests)
        let haveThem = { self.nodes.hosts.allSatisfy { (try? self.remembered($0).map(\.request)) == requests } }
        XCTAssertTrue(nodes.run(until: haveThem, within: .seconds(1)))
        XCTAssertTrue(nodes.run(until: { host.answers.count == 2 }, within: .seconds(1)))
        XCTAssertEqual(versions(host).count, 2)
    }

    /// They count, though their primary never heard so: whoever did them again would undo what came after.
    func test_primaryThatLosesTheSlot_beforeItHearsThatOthersHaveThem_doesNotHaveThemDoneAgain() throws {
        let old = try primary()
        nodes.isSilenced = { $0 !== old }
        XCTAssertEqual(write(old, [(key, [1]), (key, [2])]), 2)
        let entered = try entered(old)
        let haveThem = {
            self.nodes.hosts.allSatisfy { (try? self.replica($0))?.log.durable == entered.last?.version }
        }
        XCTAssertTrue(nodes.run(until: haveThem, within: .milliseconds(100)))
        // So that what they have just said of it is lost as well.
        for host in nodes.hosts where host !== old { host.messages = [] }
        let new = try takeOver(from: old)
        guard case .written? = nodes.ask(new, .set(value: [9], ttlMilliseconds: nil), key) else { return XCTFail("not written") }
        bringBack(old, 2)
        XCTAssertEqual(versions(old), entered.map(\.version))
        XCTAssertEqual(try remembered(new).dropLast(), entered[...])
        checkAllHave(key, [9])
    }
}
