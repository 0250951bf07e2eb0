import TorcBase
import TorcKeyspace
import TorcModel
import TorcRequests
import XCTest

@testable import TorcCluster
@testable import TorcReplication
@testable import TorcServing

/// What a backup reads of two shards while transactions change both.
final class CutTests: XCTestCase {
    private lazy var ring = Self.makeRing { _ in }
    private let slots = [DatabaseRing.one, DatabaseRing.two].map { $0.slot(of: []) }

    private static func makeRing(_ change: (inout NodeSettings) -> Void) -> DatabaseRing {
        let ring = DatabaseRing(count: 5) {
            $0.layout = .auto
            change(&$0)
        }
        XCTAssertEqual(ring.leader.node?.service.isOneShard, false)
        return ring
    }

    private func set(_ value: String) {
        guard case .procedure(var procedure) = ring.commands("mset {db1}a \(value) {db2}b \(value)", in: .zero) else { return }
        procedure.spansSlots = true
        XCTAssertEqual(DatabaseRing.text(of: ring.ask(.procedure(procedure))), "+OK")
    }

    private func openCut() -> Cut {
        ring.nodes.run(for: .milliseconds(100))
        guard case .answer(.count(let number)) = ring.ask(.query(.openCut)) else { return Cut(number: 0) }
        return Cut(number: number)
    }

    /// Each shard is marked only by its first read or by a transaction, as the change feed's cuts are.
    private func openCutWithoutLocks() -> Cut {
        var number: UInt64 = 0
        ring.nodes.run(for: .milliseconds(100))
        ring.nodes.turn(ring.leader) { number = $0.service.backupCuts.openCut() }
        ring.nodes.run(for: .milliseconds(100))
        return Cut(number: number)
    }

    /// Nil if the cut is lost.
    private func values(_ index: Int, at cut: Cut) -> [String]? {
        guard case .answer(.piece(let piece)) = ring.ask(.query(.page(after: nil, cut: cut)), in: slots[index]) else {
            return ["no answer"]
        }
        return piece?.entries.entries.map { String(decoding: $0.entry.value, as: UTF8.self) }
    }

    private var keptBytes: Int { ring.nodes.hosts.reduce(0) { $0 + ($1.node?.service.backupCuts.snapshotBytes ?? 0) } }

    func test_transaction_duringABackup_isLeftOutWithAllThatFollowsIt() {
        set("old")
        let cut = openCut()
        XCTAssertEqual(values(1, at: cut), ["old"])
        set("new")
        ring.run("set later 1")
        XCTAssertEqual(values(0, at: cut), ["old"])
        XCTAssertEqual(values(0, at: openCut()), ["new", "1"])
    }

    func test_backup_withoutWrites_keepsNothing() {
        ring.run("set earlier 1")
        XCTAssertEqual(values(0, at: openCut()), ["1"])
        XCTAssertEqual(keptBytes, 0)
    }

    func test_snapshot_ofADatabaseThatIsFlushedAfterwards_hasItsKeys() {
        ring.run("set kept 1")
        let cut = openCut()
        set("new")
        ring.run("flushdb")
        ring.nodes.run(for: .seconds(2))
        XCTAssertEqual(values(0, at: cut), ["1"])
    }

    private func valuesAfterTheLeaderHasDied(_ change: (inout NodeSettings) -> Void) -> [String]? {
        ring = Self.makeRing(change)
        set("old")
        let cut = openCut()
        set("new")
        ring.nodes.kill(ring.leader)
        ring.nodes.run(for: .seconds(3))
        return values(0, at: cut)
    }

    func test_snapshot_survivesItsLeader() {
        XCTAssertEqual(valuesAfterTheLeaderHasDied { _ in }, ["old"])
        #if DEFECTS
            XCTAssertNil(valuesAfterTheLeaderHasDied { $0.replication.defect = .keepCutsSecret })
        #endif
    }

    private func restartAll() throws {
        let hosts = ring.nodes.hosts
        for host in hosts { ring.nodes.kill(host) }
        for host in hosts { _ = try ring.nodes.restart(host) }
        ring.nodes.run(for: .seconds(5))
    }

    private func valuesAfterAllHaveRestarted(_ change: (inout NodeSettings) -> Void) throws -> [String]? {
        ring = Self.makeRing(change)
        set("old")
        let cut = openCutWithoutLocks()
        XCTAssertEqual(values(1, at: cut), ["old"])
        try restartAll()
        set("new")
        return values(0, at: cut)
    }

    func test_transaction_afterAllNodesHaveForgottenTheCut_stillComesAfterIt() throws {
        XCTAssertNil(try valuesAfterAllHaveRestarted { _ in })
        #if DEFECTS
            XCTAssertEqual(try valuesAfterAllHaveRestarted { $0.replication.defect = .forgetCutsAtRestart }, ["new"])
        #endif
    }

    /// The cut's number lies ahead of the ring's time, as after the clocks have gone back.
    private func valuesAfterARestartWithEarlierClocks() throws -> [String]? {
        set("old")
        let (number, order) = (openCut().number + 60_000, [0, 1].sorted { slots[$0] < slots[$1] })
        XCTAssertEqual(values(order[0], at: Cut(number: number)), ["old"])
        try restartAll()
        set("new")
        return values(order[1], at: Cut(number: number, slotsDone: slots[order[1]].index))
    }

    func test_cut_thatAllNodesHaveForgotten_isLostWhateverTheClocksSay() throws {
        XCTAssertNil(try valuesAfterARestartWithEarlierClocks())
    }

    func test_transaction_atTheNextLeaderOfASlotThatWasRead_comesAfterTheCut() {
        set("old")
        let cut = openCutWithoutLocks()
        XCTAssertEqual(values(0, at: cut), ["old"])
        ring.nodes.kill(ring.leader)
        ring.nodes.run(for: .seconds(3))
        set("new")
        XCTAssertEqual(values(1, at: cut), ["old"])
    }

    /// One node counts the opening of a link as a cut, and no transaction carries that number to the others.
    private func highestNumbersAfterALinkHasOpened(_ change: (inout NodeSettings) -> Void) -> Set<UInt64> {
        ring = Self.makeRing(change)
        let nodes = ring.nodes.hosts.compactMap(\.node)
        for node in nodes { _ = node.service.backupCuts.latestCut }
        ring.nodes.run(for: .seconds(1))
        nodes[0].service.backupCuts.exchangeCuts(with: nodes[1].service.replicator.me.node)
        _ = nodes[0].service.backupCuts.latestCut
        ring.nodes.run(for: .milliseconds(100))
        return Set(nodes.map(\.service.backupCuts.latestCut))
    }

    func test_link_thatCountsAsACut_raisesTheNumberAtAllNodes() {
        XCTAssertEqual(highestNumbersAfterALinkHasOpened { _ in }.count, 1)
        #if DEFECTS
            XCTAssertGreaterThan(highestNumbersAfterALinkHasOpened { $0.replication.defect = .keepCutNumbersSecret }.count, 1)
        #endif
    }

    func test_snapshots_areFreedWhenTheCutIsClosedOrItsBackupFallsSilent() {
        for closes in [true, false] {
            let cut = openCut()
            set("new")
            ring.nodes.run(for: .milliseconds(100))
            XCTAssertGreaterThan(keptBytes, 0)
            if closes { _ = ring.ask(.query(.closeCut(cut.number))) }
            ring.nodes.run(for: .seconds(closes ? 1 : 301))
            XCTAssertEqual(keptBytes, 0)
            XCTAssertNil(values(0, at: cut))
        }
    }

    func test_snapshot_beyondItsMemory_losesTheCutAndNoWrite() {
        ring = Self.makeRing { $0.serving.snapshotBytesMax = 10 }
        let cut = openCut()
        set("new")
        XCTAssertNil(values(0, at: cut))
        XCTAssertEqual(values(0, at: openCut()), ["new"])
    }

    func test_move_duringABackup_leavesTheKeyInOneDatabase() {
        ring.run("set ball 1")
        let cut = openCut()
        XCTAssertEqual(values(1, at: cut), [])
        XCTAssertEqual(ring.run("move ball 2"), ":1")
        XCTAssertEqual(values(0, at: cut), ["1"])
    }

    func test_swap_duringABackup_isLeftOut() {
        ring.run("set ball 1")
        let cut = openCut()
        XCTAssertEqual(values(1, at: cut), [])
        XCTAssertEqual(ring.run("swapdb 1 2"), "+OK")
        XCTAssertEqual(values(0, at: cut), ["1"])
        XCTAssertEqual(values(1, at: openCut()), ["1"])
    }

    func test_preparation_thatIsRefused_doesNotLoseTheCut() {
        let (cut, lost) = (openCut(), SlotLock.ID(slot: DatabaseRing.slot, version: .ticket(99, in: 1)))
        XCTAssertEqual(
            ring.ask(.crossSlot(ring.vote(SlotEffects(), under: lost, among: slots, cut: cut.number))), .refused(.interrupted))
        XCTAssertEqual(values(0, at: cut), [])
    }

    func test_cut_thatWasForgotten_isNeverNewsAgain() {
        var cuts = Cuts(now: .zero)
        let all = (1...40).map { Cut(number: $0) }
        XCTAssertEqual(all.filter { cuts.note($0, now: .zero) }, all)
        XCTAssertEqual(all.filter { cuts.note($0, now: .zero) }, [])
        cuts.prune(now: .zero + .seconds(301)) { _, _ in true }
        XCTAssertEqual(all.filter { cuts.note($0, now: .zero) }, [])
    }

    func test_cut_fromFarInTheFuture_isRefusedAndRaisesNoLaterOne() {
        let before = openCut()
        XCTAssertNil(values(0, at: Cut(number: .max)))
        XCTAssertLessThan(openCut().number, before.number + 10_000)
    }
}
