import TorcAdmin
import TorcDefects
import TorcInterface
import TorcModel
import TorcRequests
import TorcWire
import XCTest

@testable import TorcCluster
@testable import TorcMembership
@testable import TorcCoordination
@testable import TorcReplication
@testable import TorcServing

/// A ring of two slots that is one shard on three nodes, and two shards on five.
final class ShapeTests: XCTestCase {
    private var ring = ShapeTests.makeRing()
    private let slots = [DatabaseRing.one, DatabaseRing.two].map { $0.slot(of: []) }

    /// A weight with which three nodes under `always` give the two slots different leaders.
    private static let dividingWeight: UInt16? = (1...20).first { weight in
        let records = (1...3).map {
            RingRecord(
                member: TestNodes.settings($0).member, address: TestNodes.settings($0).address, zone: "", weight: weight,
                incarnation: 1, status: .active)
        }
        return Targets(ring: Ring(records), replicas: 3).divides(
            SlotSet([DatabaseRing.one, DatabaseRing.two].map { $0.slot(of: []) }))
    }

    private static func makeRing(_ defect: Defect? = nil, _ layout: DatabaseLayout = .auto) -> DatabaseRing {
        DatabaseRing {
            if layout == .always, let dividingWeight { $0.weight = dividingWeight }
            ($0.layout, $0.evictAfter) = (layout, .seconds(600))
            ($0.replication.mergeAfter, $0.serving.flushedKeysPerWriteMax) = (.seconds(1), 1)
            #if DEFECTS
                $0.replication.defect = defect
            #endif
        }
    }

    private var running: [TestHost] { ring.nodes.hosts.filter(\.isRunning) }
    private var shardCounts: Set<Int> { Set(running.compactMap { $0.node?.replicator.configurations.shards.count }) }

    private func transaction(_ text: String) -> TorcRequests.Operation {
        guard case .procedure(var procedure) = ring.commands(text, in: .zero) else { return .get }
        procedure.spansSlots = true
        return .procedure(procedure)
    }

    @discardableResult
    private func run(_ text: String) -> String { DatabaseRing.text(of: ring.ask(transaction(text))) }

    private func join() {
        for number in 4...5 {
            var settings = ring.leader.settings
            let own = TestNodes.settings(number)
            (settings.member, settings.address) = (own.member, own.address)
            ring.nodes.join(settings, through: ring.leader)
        }
    }

    private func settle(at count: Int, line: UInt = #line) {
        XCTAssertTrue(
            ring.nodes.run(until: { shardCounts == [count] && ring.nodes.areAtRest(running) }), "\(shardCounts)", line: line)
    }

    private func grow(line: UInt = #line) {
        join()
        settle(at: 2, line: line)
    }

    private func dismissNewNodes() {
        for host in running where host.id.text > "node3" {
            ring.nodes.turn(host) { $0.leave() }
            ring.nodes.run(until: { !host.isRunning })
        }
    }

    private func shrink(line: UInt = #line) {
        dismissNewNodes()
        settle(at: 1, line: line)
    }

    /// Calls `act` once, as soon as a node has sent an accept of that kind.
    private func onAccept(where matches: @escaping (Configuration) -> Bool, during change: () -> Void, _ act: (TestHost) -> Void)
    {
        var proposer: TestHost?
        for host in running {
            host.onSend = { [unowned host] in
                if case .accept(let accept) = $0, matches(accept.value) { proposer = proposer ?? host }
            }
        }
        ring.nodes.isSilenced = { $0 === proposer }
        change()
        XCTAssertTrue(ring.nodes.run(until: { proposer != nil }))
        if let proposer { act(proposer) }
        ring.nodes.isSilenced = { _ in false }
    }

    /// A node has missed the split. It hears from a part's leader, then from that one's predecessor, and then of the split.
    private func isInvitedAfterLateInvitation(_ defect: Defect?) throws -> Bool {
        ring = Self.makeRing(defect)
        let away = ring.followers[0]
        ring.nodes.kill(away)
        join()
        XCTAssertTrue(ring.nodes.run(until: { shardCounts == [2] }))
        let table = try XCTUnwrap(ring.leader.node).replicator.configuredReplicas.compactMap(\.shardConfiguration)
        let earlier = table[1].configuration
        let later = earlier.successor(members: earlier.members.reversed(), base: earlier.base)
        let replicator = try XCTUnwrap(ring.nodes.restart(away).node).replicator
        for configuration in [later, earlier] {
            replicator.adopter.onLearn(
                .init(shard: table[1].shard, configuration: configuration), from: configuration.primary.node)
        }
        replicator.adopter.onConfigurations(table, from: ring.leader.id)
        return replicator.replica(table[1].shard).invitedEpoch == later.epoch
    }

    func test_invitation_toAnUnknownShard_outlastsAnEarlierOneThatArrivesLater() throws {
        XCTAssertTrue(try isInvitedAfterLateInvitation(nil))
        #if DEFECTS
            XCTAssertFalse(try isInvitedAfterLateInvitation(.keepLastInvitation))
        #endif
    }

    func test_ring_thatGrowsAndShrinks_isOneShardAgainWithAllItsKeys() {
        XCTAssertEqual(shardCounts, [1])
        run("mset {db1}a 1 {db2}b 1")
        grow()
        XCTAssertEqual(run("incr {db1}a; incr {db2}b"), ":2 :2")
        for slot in slots { XCTAssertEqual(running.count { !$0.store.table(of: slot).isEmpty }, 3) }
        shrink()
        let before = ring.replica(at: ring.leader)!.log.position
        XCTAssertEqual(run("incr {db1}a; incr {db2}b; dbsize"), ":3 :3 :2")
        XCTAssertEqual(ring.replica(at: ring.leader).map { $0.log.position == before.next(in: $0.epoch) }, true)
    }

    /// Only one node hears of the change. It has to tell the others.
    private func turnToAuto() {
        var history = RingHistory()
        history.add(.replicas(3), "", at: Timestamp(milliseconds: 0))
        history.add(.automaticSharding, "", at: Timestamp(milliseconds: 0))
        ring.nodes.turn(ring.followers[0]) { _ = $0.replicatedSettings.adopt(history.state.settings!) }
        ring.nodes.run(for: .milliseconds(100))
        XCTAssertEqual(running.map { $0.node?.layout }, [.auto, .auto, .auto])
        settle(at: 1)
    }

    func test_ringWithShardingAlways_thatTurnsToAuto_becomesOneShard() throws {
        ring = Self.makeRing(nil, .always)
        run("mset {db1}a 1 {db2}b 1; pexpire {db2}b 20000")
        let away = ring.followers[1]
        XCTAssertEqual(shardCounts, [2])
        turnToAuto()
        XCTAssertEqual(run("incr {db1}a; incr {db2}b; dbsize"), ":2 :2 :2")
        ring.nodes.kill(away)
        let back = try ring.nodes.restart(away)
        ring.nodes.run(for: .seconds(30))
        XCTAssertEqual(slots.map { back.node?.replicator.tally(of: $0).keysOfZero }, [1, 0], "the second key has expired")
        XCTAssertEqual(shardCounts, [1])
        XCTAssertEqual(run("mget {db1}a {db2}b"), "*2 2 $-1")
    }

    func test_retry_acrossTheTurnToAuto_takesEffectOnce() {
        ring = Self.makeRing(nil, .always)
        func send(isRetry: Bool) {
            let name = ClientRequest(id: RequestID(origin: RequestID.originOfClient(7), number: 1), isRetry: isRetry)
            let host = ring.leader
            let token = ring.nodes.submit(host, transaction("incr {db1}a; incr {db2}b"), Array("{db1}a".utf8), as: name)
            ring.nodes.run(until: { host.answers[token] != nil })
        }
        send(isRetry: false)
        XCTAssertEqual(shardCounts, [2])
        turnToAuto()
        send(isRetry: true)
        XCTAssertEqual(run("get {db1}a"), "1")
    }

    func test_restartOfAMember_doesNotPostponeTheMerge() throws {
        ring = DatabaseRing { ($0.layout, $0.replication.mergeAfter) = (.auto, .seconds(20)) }
        grow()
        dismissNewNodes()
        ring.nodes.run(for: .seconds(12))
        let member = ring.followers[0]
        ring.nodes.kill(member)
        _ = try ring.nodes.restart(member)
        ring.nodes.run(for: .seconds(12))
        XCTAssertEqual(shardCounts, [1])
    }

    func test_restartOfAll_keepsEachShape() throws {
        run("mset {db1}a 1 {db2}b 1")
        for (count, change) in [(2, { self.grow() }), (1, { self.shrink() })] {
            change()
            let hosts = running
            for host in hosts { ring.nodes.kill(host) }
            for host in hosts { _ = try ring.nodes.restart(host) }
            settle(at: count)
            XCTAssertEqual(run("mget {db1}a {db2}b"), "*2 1 1")
        }
    }

    func test_member_thatMissedTheSplit_catchesUpInEachPart() throws {
        run("mset {db1}a 1 {db2}b 1")
        let away = ring.followers[0]
        ring.nodes.kill(away)
        run("mset {db1}a 2 {db2}c 2")
        join()
        XCTAssertTrue(ring.nodes.run(until: { shardCounts == [2] }))
        run("del {db2}b")
        let back = try ring.nodes.restart(away)
        settle(at: 2)
        shrink()
        for slot in slots { XCTAssertEqual(back.store.table(of: slot), ring.leader.store.table(of: slot)) }
        XCTAssertEqual(run("mget {db1}a {db2}b {db2}c"), "*3 2 $-1 2")
    }

    func test_merge_withAMemberThatFallsSilent_failsNoWriteAndTakesUnderASecond() throws {
        run("mset {db1}a 1 {db2}b 1")
        grow()
        var leader: TestHost?
        onAccept(where: { $0.receiver != nil }, during: dismissNewNodes) { leader = $0 }
        let proposer = try XCTUnwrap(leader)
        let silent = try XCTUnwrap(running.first { $0 !== proposer })
        ring.nodes.isSilenced = { $0 === silent }
        let start = ring.nodes.now
        XCTAssertEqual(DatabaseRing.text(of: ring.ask(transaction("incr {db1}a; incr {db2}b"), to: proposer)), ":2 :2")
        XCTAssertLessThan(ring.nodes.now.since(start), .seconds(1))
        ring.nodes.isSilenced = { _ in false }
        ring.nodes.closeLinks(of: silent)
        settle(at: 1)
        XCTAssertEqual(run("mget {db1}a {db2}b"), "*2 2 2")
    }

    func test_donor_whoseLeaderDiesBeforeTheUnion_servesAgain() throws {
        run("mset {db1}a 1 {db2}b 1")
        grow()
        var dead: TestHost?
        onAccept(where: { !$0.parts.isEmpty }, during: dismissNewNodes) {
            ring.nodes.kill($0)
            dead = $0
        }
        ring.nodes.run(for: .seconds(3))
        XCTAssertEqual(shardCounts, [2])
        XCTAssertEqual(run("incr {db1}a; incr {db2}b"), ":2 :2")
        _ = try ring.nodes.restart(try XCTUnwrap(dead))
        settle(at: 1)
        XCTAssertEqual(run("mget {db1}a {db2}b"), "*2 2 2")
    }

    /// The leader dies when the others have accepted the union, and before they hear that it is decided.
    private func votedEpochsOfTheDonor(_ defect: Defect?) -> Set<Epoch> {
        ring = Self.makeRing(defect)
        grow()
        var (proposer, acceptors): (TestHost?, Int) = (nil, 0)
        for host in running {
            host.onSend = { [unowned host] in
                if case .accept(let accept) = $0, !accept.value.parts.isEmpty { proposer = proposer ?? host }
                if case .accepted = $0, proposer != nil { acceptors += 1 }
            }
        }
        ring.nodes.isSilenced = { acceptors > 0 && $0 === proposer }
        dismissNewNodes()
        XCTAssertTrue(ring.nodes.run(until: { acceptors > 1 }))
        var donorEpochs: Set<Epoch> = []
        for host in running {
            host.onSend = { [slots] in
                if case .prepare(let prepare) = $0, prepare.shard.firstSlot == slots.max() { donorEpochs.insert(prepare.epoch) }
            }
        }
        proposer.map(ring.nodes.kill)
        ring.nodes.run(for: .seconds(5))
        if defect == nil { XCTAssertEqual(shardCounts, [1]) }
        return donorEpochs
    }

    func test_donor_doesNotVoteWhileItsUnionMayBeDecided() {
        XCTAssertEqual(votedEpochsOfTheDonor(nil), [])
        #if DEFECTS
            XCTAssertNotEqual(votedEpochsOfTheDonor(.thawEarly), [])
        #endif
    }

    private func acceptsAUnionWithAPartThatItLacks(_ defect: Defect?) throws -> Bool {
        ring = Self.makeRing(defect)
        grow()
        let first = slots.min()!
        let host = try XCTUnwrap(running.first { $0.node?.replicator.replica(first).isComplete == true })
        let replicator = try XCTUnwrap(host.node?.replicator)
        let (receiver, donor) = (replicator.replica(first), replicator.replica(slots.max()!))
        let epoch = max(receiver.epoch, donor.epoch) + 1
        let end = try XCTUnwrap(max(receiver.log.position, donor.log.position).next(in: epoch - 1))
        let union = Configuration(
            epoch: epoch, members: try XCTUnwrap(receiver.configuration).members, base: end, slots: SlotSet(slots),
            shapeEpoch: epoch,
            reshaping: .union([
                .init(shard: receiver.shard, epoch: receiver.epoch, end: receiver.log.position),
                .init(shard: donor.shard, epoch: donor.epoch, end: end),
            ]))
        let ballot = Ballot(round: 1, proposer: replicator.me)
        replicator.paxos.onAccept(
            Accept(shard: receiver.shard, epoch: receiver.epoch, ballot: ballot, value: union, holder: replicator.me),
            from: host.id)
        return receiver.acceptor.accepted != nil
    }

    func test_member_thatLacksAPart_acceptsNoUnion() throws {
        XCTAssertFalse(try acceptsAUnionWithAPartThatItLacks(nil))
        #if DEFECTS
            XCTAssertTrue(try acceptsAUnionWithAPartThatItLacks(.uniteWithoutTheParts))
        #endif
    }

    /// Runs the same named transaction before and after a change of shape.
    private func countAfterRetry(_ defect: Defect?, isMerge: Bool) -> String {
        ring = Self.makeRing(defect)
        if isMerge { grow() }
        func send(isRetry: Bool) {
            let name = ClientRequest(id: RequestID(origin: RequestID.originOfClient(7), number: 1), isRetry: isRetry)
            let host = ring.leader
            let token = ring.nodes.submit(host, transaction("incr {db1}a; incr {db2}b"), Array("{db1}a".utf8), as: name)
            ring.nodes.run(until: { host.answers[token] != nil })
            if defect == nil { XCTAssertEqual(DatabaseRing.text(of: host.answers[token]), ":1 :1") }
        }
        send(isRetry: false)
        if isMerge { shrink() } else { grow() }
        send(isRetry: true)
        return run("get {db1}a")
    }

    func test_retry_acrossASplitOrMerge_takesEffectOnce() {
        for isMerge in [false, true] {
            XCTAssertEqual(countAfterRetry(nil, isMerge: isMerge), "1")
            #if DEFECTS
                if !isMerge { XCTAssertEqual(countAfterRetry(.retryPastTheAnchor, isMerge: false), "2") }
                XCTAssertEqual(countAfterRetry(.reshapeWithoutRequestIDs, isMerge: isMerge), "2")
            #endif
        }
    }

    /// One connection sends both while the shard is closed for its split.
    private func valueAfterPipelineAcrossASplit(_ defect: Defect?) -> String {
        ring = Self.makeRing(defect)
        var answers: [() -> Outcome?] = []
        ring.nodes.hosts.forEach { $0.onSend = nil }
        onAccept(where: { $0.outcomes.count > 1 }, during: join) { _ in
            answers = ring.send(transaction("mset {db1}a 1 {db2}b 1"), to: ring.followers[0])
            answers += ring.send(ring.commands("set {db2}b 2", in: .zero), in: slots[1], to: ring.followers[0])
        }
        XCTAssertEqual(answers.map { DatabaseRing.text(of: ring.wait(for: $0)) }, ["+OK", "+OK"])
        return DatabaseRing.text(of: ring.ask(transaction("get {db2}b"), to: running[0]))
    }

    func test_pipeline_thatIsOpenAtASplit_keepsItsOrder() {
        XCTAssertEqual(valueAfterPipelineAcrossASplit(nil), "2")
        #if DEFECTS
            XCTAssertEqual(valueAfterPipelineAcrossASplit(.resendTogetherAfterSplit), "1")
        #endif
    }

    /// Where a transaction would go in the turn in which a node learns of the split, before its connections do.
    private func goesToAnchorBeforeTheSplitIsAnnounced(_ defect: Defect?) -> Set<Bool> {
        ring = Self.makeRing(defect)
        var routes: Set<Bool> = []
        let operation = transaction("mset {db1}a 1 {db2}b 1")
        for host in running {
            host.onSend = { [unowned host] _ in
                guard let node = host.node, node.coordinator.isOneShard, !node.service.isOneShard else { return }
                routes.insert(node.coordinator.goesToAnchor(operation, isNamed: false))
            }
        }
        grow()
        return routes
    }

    func test_transaction_staysInItsConnectionsLine_untilTheSplitIsAnnounced() {
        XCTAssertEqual(goesToAnchorBeforeTheSplitIsAnnounced(nil), [true])
        #if DEFECTS
            XCTAssertEqual(goesToAnchorBeforeTheSplitIsAnnounced(.spanBeforeAnnouncedSplit), [false])
        #endif
    }

    /// Shards forget ids after 10 s, and would then refuse a retry from the end of a long pipeline.
    func test_request_thatWaitsItsTurnAfterASplit_doesNotCountAsARetry() throws {
        var answers: [() -> Outcome?] = []
        let follower = ring.followers[0]
        let coordinator = try XCTUnwrap(follower.node).coordinator
        onAccept(where: { $0.outcomes.count > 1 }, during: join) { _ in
            answers = (0..<20).flatMap { _ in ring.send(ring.commands("incr {db2}b", in: .zero), in: slots[1], to: follower) }
        }
        let last = try XCTUnwrap(coordinator.inFlight.numbers { $0.onEnd == nil }.last)
        XCTAssertTrue(ring.nodes.run(until: { answers[2]() != nil }))
        XCTAssertTrue(coordinator.serial.holds(last))
        XCTAssertEqual(coordinator.inFlight[last]?.openSends, 0)
        XCTAssertEqual(answers.map { DatabaseRing.text(of: ring.wait(for: $0)) }, (1...20).map { ":\($0)" })
    }

    /// The simulator's patience after a split rests on this bound.
    func test_request_thatWaitsItsTurnAfterASplit_inVain_endsAfterThreeTimeouts() throws {
        var answers: [() -> Outcome?] = []
        let follower = ring.followers[0]
        let coordinator = try XCTUnwrap(follower.node).coordinator
        onAccept(where: { $0.outcomes.count > 1 }, during: join) { _ in
            answers = (0..<2).flatMap { _ in ring.send(ring.commands("incr {db2}b", in: .zero), in: slots[1], to: follower) }
        }
        ring.nodes.intercept = {
            switch $0 {
            case .request, .requests, .append: !coordinator.service.isOneShard
            default: false
            }
        }
        XCTAssertTrue(ring.nodes.run(until: { !coordinator.serial.isEmpty }))
        ring.nodes.run(for: .seconds(3))
        XCTAssertNotNil(answers[0]())
        XCTAssertNil(answers[1]())
        XCTAssertTrue(ring.nodes.run(until: { answers[1]() != nil }, within: .milliseconds(2_400)))
    }

    func test_split_ofTheOnlyShard_isKnownToAllNodesBeforehand() {
        let nodes = running.compactMap(\.node)
        XCTAssertFalse(nodes.contains { $0.service.isSplitDue })
        join()
        XCTAssertTrue(ring.nodes.run(until: { nodes.allSatisfy(\.service.isSplitDue) }))
        ring.nodes.run(for: .milliseconds(150))
        XCTAssertTrue(nodes.allSatisfy(\.service.isSplitDue))
        settle(at: 2)
        XCTAssertFalse(nodes.contains { $0.service.isSplitDue })
    }

    func test_split_letsATransactionOnTwoDatabasesRun_andRefusesADrawFromOneShard() {
        var answers: [() -> Outcome?] = []
        var draw = Procedure([RESPCommand([Array("randomkey".utf8)])], in: .zero, .two, isWrite: false)
        draw.manner = .alone
        onAccept(where: { $0.outcomes.count > 1 }, during: join) { _ in
            answers = ring.send(transaction("set {db2}a 1; select 1; set b 2"), to: ring.followers[0])
            answers += ring.send(.procedure(draw), to: ring.followers[0])
        }
        XCTAssertEqual(DatabaseRing.text(of: ring.wait(for: answers[0])), "+OK +OK +OK")
        XCTAssertEqual(ring.wait(for: answers[1]), .refused(.ringHasSplit))
        XCTAssertEqual([run("get {db2}a"), ring.run("get b")], ["1", "2"])
    }

    func test_largeTransaction_thatFindsTheRingMerged_isRefused() throws {
        let host = ring.leader
        // Each of the two slots gets more than one entry holds.
        let count = try 2 * (XCTUnwrap(host.node).service.settings.stagedChangesMax + 1)
        let operation = transaction("mset " + (0..<count).map { "{db\($0 % 2 + 1)}\($0) 1" }.joined(separator: " "))
        ring.nodes.turn(host) { $0.coordinator.crossSlot.begin(operation, in: slots[0], .quorum, token: 1, as: nil) }
        XCTAssertEqual(ring.wait { host.answers[1] }, .busy("the ring has just become one shard"))
        XCTAssertEqual(run("dbsize"), ":0")
    }

    private func keysAfterFlushAndSplit(_ defect: Defect?) -> String {
        ring = Self.makeRing(defect)
        run("mset " + (0..<600).map { "{db\($0 % 2 + 1)}\($0) 1" }.joined(separator: " "))
        run("flushdb")
        grow()
        return run("exists {db1}98 {db2}99")
    }

    func test_split_waitsForAFlush() {
        XCTAssertEqual(keysAfterFlushAndSplit(nil), ":0")
        #if DEFECTS
            XCTAssertNotEqual(keysAfterFlushAndSplit(.reshapeWhileFlushing), ":0")
        #endif
    }

    /// A backup reads the first slot before a split, and the second one right after it.
    private func secondSlotOfABackup(_ defect: Defect?) -> [String]? {
        ring = Self.makeRing(defect)
        run("mset {db1}a old {db2}b old")
        guard case .answer(.count(let number)) = ring.ask(.query(.openCut)) else { return nil }
        func values(in slot: Slot) -> [String]? {
            guard case .answer(.piece(let piece)) = ring.ask(.query(.page(after: nil, cut: Cut(number: number))), in: slot) else {
                return ["no answer"]
            }
            return piece?.entries.entries.map { String(decoding: $0.entry.value, as: UTF8.self) }
        }
        XCTAssertEqual(values(in: slots.min()!), ["old"])
        run("mset {db1}a new {db2}b new")
        grow()
        return values(in: slots.max()!)
    }

    func test_backup_acrossASplit_tearsNoWrite() {
        XCTAssertNotEqual(secondSlotOfABackup(nil), ["new"])
        #if DEFECTS
            XCTAssertEqual(secondSlotOfABackup(.reshapeWithoutCutMarks), ["new"])
        #endif
    }
}
