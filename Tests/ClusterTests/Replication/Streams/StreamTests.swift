import TorcBase
import TorcModel
import TorcTestShards
import TorcWire
import XCTest

@testable import TorcCluster
@testable import TorcReplication

/// What a primary sends its members, on three whole nodes in virtual time.
final class StreamTests: XCTestCase {
    private static let bytesMax = 700
    private static let backlogBytesMax = 8_000

    private let nodes = TestNodes()
    private let key = TestNodes.keys[0]
    private var slot: Slot { Slot(key: key) }

    override func setUp() {
        func settings(_ number: Int) -> NodeSettings {
            var settings = TestNodes.settings(number)
            settings.replication.appendBytesMax = Self.bytesMax
            settings.replication.backlogBytesMax = Self.backlogBytesMax
            return settings
        }
        let first = nodes.found(settings(1))
        for number in 2...3 { nodes.join(settings(number), through: first) }
        nodes.run(until: { self.nodes.hosts.allSatisfy { $0.readyIn != nil } && self.nodes.areAtRest(self.nodes.hosts) })
        // Until then logs are kept for those that may still copy the slots.
        let isNonePinned = {
            self.nodes.hosts.allSatisfy { host in
                TestNodes.slots.allSatisfy { host.node!.replicator.replica($0).pinnedUntil <= self.nodes.now }
            }
        }
        XCTAssertTrue(nodes.run(until: isNonePinned, within: .seconds(60)))
    }

    private func replica(_ host: TestHost) throws -> Replica { try XCTUnwrap(host.node).replicator.replica(slot) }

    private func primary() throws -> TestHost { try XCTUnwrap(nodes.hosts.first { leads($0, key) }) }

    private func leads(_ host: TestHost, _ key: [UInt8]) -> Bool {
        host.node?.replicator.replica(Slot(key: key)).leadership?.phase == .open
    }

    private func members(of primary: TestHost) -> [TestHost] { nodes.hosts.filter { $0 !== primary } }

    // MARK: Pieces

    private func appends(_ message: PeerMessage) -> [Append]? { if case .append(let list) = message { list } else { nil } }

    private func bytes(_ appends: [Append]) -> Int { appends.reduce(0) { $0 + ($1.entry?.size ?? 0) } }

    /// None is too long, but for an entry that is so by itself, and none is shorter than need be.
    private func check(_ pieces: [[Append]], line: UInt = #line) {
        for piece in pieces { XCTAssertTrue(piece.count == 1 || bytes(piece) <= Self.bytesMax, "\(bytes(piece))", line: line) }
        for (piece, next) in zip(pieces, pieces.dropFirst()) {
            XCTAssertGreaterThan(bytes(piece) + bytes(Array(next.prefix(1))), Self.bytesMax, line: line)
        }
    }

    func test_writesOfOneTurn_leaveInPieces_inTheirOrder_andAllArrive() throws {
        let primary = try primary()
        let keys = TestNodes.keys.filter { leads(primary, $0) }
        var random = Random(seed: 4)
        var token: UInt64 = 1_000
        var severalPieces = 0
        for round in 0..<60 {
            let pairs = (0..<Int.random(in: 1...20, using: &random)).map { number in
                let longest = Bool.random(using: &random) ? 20 : LogEntry.smallValueBytesMax
                let value = [UInt8](repeating: UInt8(number), count: Int.random(in: 0...longest, using: &random))
                return (key: keys.randomElement(using: &random)!, value: value)
            }
            let before = primary.messages.count
            nodes.turn(primary) { _ in XCTAssertEqual(primary.writeTogether(pairs, token: token), pairs.count) }
            let sent = primary.messages[before...]
            for member in members(of: primary) {
                let pieces = sent.filter { $0.to == member.id }.compactMap { appends($0.message) }
                check(pieces)
                severalPieces += pieces.count > 1 ? 1 : 0
                let entries = pieces.joined().compactMap(\.entry)
                XCTAssertEqual(entries.map { $0.withSmallValue { key, _ in Array(key) } }, pairs.map(\.key), "round \(round)")
                XCTAssertEqual(entries.map { $0.withSmallValue { Array($1) } }, pairs.map(\.value), "round \(round)")
            }
            let last = Dictionary(pairs.map { ($0.key, $0.value) }, uniquingKeysWith: { $1 })
            let haveAll = {
                self.nodes.hosts.allSatisfy { host in
                    last.allSatisfy { host.store.table(of: Slot(key: $0.key))[$0.key]?.value == $0.value }
                }
            }
            XCTAssertTrue(nodes.run(until: haveAll, within: .milliseconds(200)), "round \(round)")
            token += UInt64(pairs.count)
        }
        XCTAssertGreaterThan(severalPieces, 20)
        XCTAssertEqual(primary.answeredTwice, [])
    }

    func test_memberThatWasAway_getsWhatItLacks_inPieces() throws {
        let primary = try primary()
        let away = members(of: primary)[0]
        nodes.kill(away)
        for number in UInt8(0)..<30 {
            _ = nodes.submit(primary, .set(value: [UInt8](repeating: number, count: 100), ttlMilliseconds: nil), key)
        }
        var pieces: [[Append]] = []
        primary.onSend = { [unowned self] in if let piece = appends($0) { pieces.append(piece) } }
        let back = try nodes.restart(away)
        XCTAssertTrue(
            nodes.run(until: { back.store.table(of: self.slot)[self.key]?.value.first == 29 }, within: .seconds(5)))
        XCTAssertGreaterThanOrEqual(pieces.joined().count { $0.entry != nil }, 30, "it got them another way")
        for piece in pieces { XCTAssertTrue(piece.count == 1 || bytes(piece) <= Self.bytesMax, "\(bytes(piece))") }
    }

    // MARK: What is settled

    func test_writeThatAllHave_isSaidToBeSettled_onceToEach_andKeptInNoLog() throws {
        let primary = try primary()
        var settled: [ShardPosition] = [], others = 0
        primary.onSend = { [unowned self] message in
            if case .settled(let list) = message { settled += list }
            others += appends(message)?.count { $0.entry == nil } ?? 0
        }
        guard case .written(let version, _, _)? = nodes.ask(primary, .set(value: [1], ttlMilliseconds: nil), key) else {
            return XCTFail("not written")
        }
        let isForgotten = { self.nodes.hosts.allSatisfy { (try? self.replica($0))?.log.start == version } }
        XCTAssertTrue(nodes.run(until: isForgotten, within: .milliseconds(200)))
        let position = ShardPosition(shard: nodes.shard(of: slot), epoch: version.epoch, position: version)
        XCTAssertEqual(settled, [position, position])
        XCTAssertEqual(others, 0, "that says it all")
        for host in nodes.hosts { XCTAssertEqual(host.store.table(of: slot)[key]?.version, version) }
    }

    func test_writeThatOneHasLate_isForgottenByAll_asSoonAsItHasIt() throws {
        let primary = try primary()
        for late in nodes.hosts {
            // More than a tick: by then they are told of the commit.
            late.store.syncTime = { .milliseconds(100) }
            let token = nodes.submit(primary, .set(value: [1], ttlMilliseconds: nil), key)
            XCTAssertTrue(nodes.run(until: { primary.answers[token] != nil }, within: .milliseconds(50)), "two have it")
            let haveIt = {
                self.nodes.hosts.allSatisfy { host in
                    (try? self.replica(host)).map { !$0.log.isEmpty && $0.log.pendingCount == 0 } == true
                }
            }
            XCTAssertTrue(nodes.run(until: haveIt, within: .milliseconds(90)), "\(late.id) is late")
            let areEmpty = { self.nodes.hosts.allSatisfy { (try? self.replica($0))?.log.isEmpty == true } }
            XCTAssertTrue(nodes.run(until: areEmpty, within: .milliseconds(200)), "\(late.id) was late")
            late.store.syncTime = { .milliseconds(1) }
            nodes.run(for: .milliseconds(200))
        }
    }

    func test_whatIsKeptForOneThatIsLate_isBounded_atThePrimaryAndAtTheOther() throws {
        let primary = try primary()
        let (late, other) = (members(of: primary)[0], members(of: primary)[1])
        late.store.syncTime = { .seconds(10) }
        for _ in 0..<20 {
            let token = nodes.submit(primary, .set(value: [UInt8](repeating: 1, count: 1_000), ttlMilliseconds: nil), key)
            XCTAssertTrue(nodes.run(until: { primary.answers[token] != nil }, within: .milliseconds(50)), "two have it")
        }
        XCTAssertTrue(nodes.run(until: { (try? self.replica(other))?.log.pendingCount == 0 }, within: .seconds(1)))
        for host in [primary, other] {
            let log = try replica(host).log.entries(after: .zero)
            XCTAssertFalse(log.isEmpty, "\(host.id)")
            XCTAssertLessThanOrEqual(log.reduce(0) { $0 + $1.size }, Self.backlogBytesMax, "\(host.id)")
        }
    }

    func test_settled_commitsAndTrims_whereThePrimaryOfThatEpochSaysSo() throws {
        let primary = try primary()
        let (member, other) = (members(of: primary)[0], members(of: primary)[1])
        let replica = try replica(member)
        let start = replica.log.start
        for number in UInt8(1)...3 { _ = nodes.submit(primary, .set(value: [number], ttlMilliseconds: nil), key) }
        XCTAssertTrue(nodes.run(until: { replica.log.pendingCount == 3 }, within: .milliseconds(100)))
        let versions = replica.log.entries(after: start).map(\.version)
        func settle(_ position: Version, epoch: Epoch, by host: TestHost) {
            let settled = ShardPosition(shard: nodes.shard(of: slot), epoch: epoch, position: position)
            nodes.turn(member) { $0.onMessage(.settled([settled]), from: host.id) }
        }
        func check(_ count: Int, _ what: String, line: UInt = #line) {
            let position = count == 0 ? start : versions[count - 1]
            XCTAssertEqual(replica.log.commit, position, what, line: line)
            XCTAssertEqual(replica.log.start, position, what, line: line)
            XCTAssertEqual(replica.log.count, 3 - count, what, line: line)
            XCTAssertEqual(member.store.table(of: slot)[key]?.value, count == 0 ? nil : [UInt8(count)], what, line: line)
        }
        settle(versions[2], epoch: replica.epoch + 1, by: primary)
        check(0, "of a later epoch")
        settle(versions[2], epoch: replica.epoch - 1, by: primary)
        check(0, "of an earlier epoch")
        settle(versions[2], epoch: replica.epoch, by: other)
        check(0, "by who does not lead")
        replica.acceptor.promise(Ballot(round: 1, proposer: other.settings.member))
        settle(versions[2], epoch: replica.epoch, by: primary)
        check(0, "to who has promised to hear no more of it")
        replica.forgetSuccession()
        settle(versions[1], epoch: replica.epoch, by: primary)
        check(2, "two of three")
        settle(versions[0], epoch: replica.epoch, by: primary)
        check(2, "what is known")
        // Beyond what this member has: that is fetched first.
        settle(try XCTUnwrap(versions[2].next(in: replica.epoch)), epoch: replica.epoch, by: primary)
        check(2, "more than there is")
        XCTAssertTrue(replica.hasGap)
    }
}
