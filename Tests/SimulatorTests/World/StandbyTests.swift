import TorcAdmin
import TorcBase
import TorcCluster
import TorcDefects
import TorcModel
import TorcRequests
import TorcServing
import XCTest

@testable import TorcCoordination
@testable import TorcSimulator

/// A paused node of a standby may pass on a write of the follower long after later ones, and a follower may die within a batch.
final class StandbyTests: XCTestCase {
    private struct Scene {
        let ring: SettledRing
        var world: World { ring.world }
        var key: [UInt8] { world.keys[0] }
        var slot: Slot { Slot(key: key) }
        var configuration: Configuration { world.checks.model(of: slot)!.latest! }
        var leader: Int { world.node(named: configuration.primary.node)!.number }
        var isPromoted = false
        private var client = 0

        init(_ defect: Defect?) {
            ring = SettledRing(.small { $0.replication.defect = defect })
            world.run(for: .seconds(2))
            client = (leader + 1) % 3
        }

        @discardableResult
        func ask(_ operation: TorcRequests.Operation, of key: [UInt8], in slot: Slot? = nil, at level: Consistency = .quorum)
            -> Outcome?
        {
            let slot = slot ?? self.slot
            let parameters = Parameters(isPromoted ? [] : [Parameter(.init(.standby), 1)])
            for node in world.nodes { node.process?.service.parameters = parameters }
            var outcome: Outcome?
            ring[client].receive { $0.coordinator.ask(operation, of: key, in: slot, consistency: level) { outcome = $0 } }
            for _ in 0..<1_000 where outcome == nil { world.run(for: .milliseconds(3)) }
            XCTAssertNil(world.failure)
            return outcome
        }

        func mirror(_ value: UInt8, serial: UInt64, epoch: Epoch, as part: MirrorWrite.Part = .whole) {
            var write = MirrorWrite(.changes, mask: PageMask(high: 1, low: 1))
            write.changes = [MirrorChange(.set(Content([value], isCollection: false)), of: key, in: slot)]
            (write.serial, write.epoch, write.part) = (serial, epoch, part)
            ask(.mirror(write), of: [])
        }

        var value: [UInt8]? { value(at: .quorum) }

        func value(at level: Consistency) -> [UInt8]? {
            if case .found(let entry)? = ask(.get, of: key, at: level) { entry.value } else { nil }
        }

        /// Asks for the lock that a backup takes on each shard of a larger ring.
        func lockForCut() -> (ticket: Version, slot: Slot)? {
            let cover = ring[client].process!.replicator.cover(of: 0..<Slot.count)[0]
            var fetch = SlotFetch(
                for: TransactionID(startedAt: Timestamp(milliseconds: 1), request: RequestID(origin: 1, number: 1)))
            (fetch.isShared, fetch.isBrief, fetch.span) = (true, true, cover.span)
            guard case .answer(.fetched(let answer))? = ask(.crossSlot(.fetch(fetch)), of: [], in: cover.slot) else { return nil }
            return (answer.ticket, cover.slot)
        }

        func openCut() -> Cut {
            if case .answer(.count(let number))? = ask(.query(.openCut), of: []) { Cut(number: number) } else { Cut(number: 0) }
        }

        func value(at cut: Cut) -> [UInt8]? {
            guard case .answer(.piece(let piece))? = ask(.query(.page(after: nil, cut: cut)), of: []) else { return nil }
            return piece?.entries.entries.first { $0.key == key }?.entry.value
        }

        func read(then handle: @escaping (Outcome) -> Void) {
            ring[client].receive { $0.coordinator.ask(.get, of: key, in: slot, consistency: .quorum) { handle($0) } }
        }
    }

    func test_lateWrite_atTheSameLeader_changesNothing() {
        for defect in [nil, Defect.mirrorOldSerials] {
            let scene = Scene(defect)
            scene.mirror(2, serial: 2, epoch: scene.configuration.epoch)
            scene.mirror(1, serial: 1, epoch: scene.configuration.epoch)
            XCTAssertEqual(scene.value, defect == nil ? [2] : [1])
        }
    }

    func test_lateWrite_atANewLeader_changesNothing() {
        for defect in [nil, Defect.mirrorInAnyEpoch] {
            let scene = Scene(defect)
            let (epoch, leader) = (scene.configuration.epoch, scene.leader)
            scene.mirror(2, serial: 2, epoch: epoch)
            scene.world.perform(.crash(leader, afterEffects: nil))
            XCTAssertTrue(scene.world.run(upTo: .seconds(10)) { scene.leader != leader })
            scene.world.run(for: .seconds(1))
            scene.mirror(1, serial: 1, epoch: epoch)
            XCTAssertEqual(scene.value, defect == nil ? [2] : [1])
        }
    }

    func test_partOfABatch_isShownByNoLeader() {
        for defect in [nil, Defect.readPastHolds] {
            let scene = Scene(defect)
            let leader = scene.leader
            scene.mirror(1, serial: 1, epoch: scene.configuration.epoch, as: .leading)
            XCTAssertEqual(scene.value, defect == nil ? nil : [1])
            scene.world.perform(.crash(leader, afterEffects: nil))
            XCTAssertTrue(scene.world.run(upTo: .seconds(10)) { scene.leader != leader })
            scene.world.run(for: .seconds(1))
            XCTAssertEqual(scene.value, defect == nil ? nil : [1])
            scene.mirror(2, serial: 2, epoch: scene.configuration.epoch, as: .last)
            XCTAssertEqual(scene.value, [2])
        }
    }

    func test_partOfABatch_isShownByNoCopy() {
        for defect in [nil, Defect.showHeldCopies] {
            let scene = Scene(defect)
            scene.mirror(1, serial: 1, epoch: scene.configuration.epoch, as: .leading)
            scene.world.run(for: .milliseconds(200))
            XCTAssertEqual(scene.value(at: .one), defect == nil ? nil : [1])
        }
    }

    func test_backup_beginsBetweenBatches_andReadsOnDuringTheNext() {
        for defect in [nil, Defect.cutHeldShards] {
            let scene = Scene(defect)
            scene.mirror(1, serial: 1, epoch: scene.configuration.epoch, as: .leading)
            let cut = scene.openCut()
            XCTAssertEqual(scene.value(at: cut), defect == nil ? nil : [1])
            scene.mirror(2, serial: 1, epoch: scene.configuration.epoch, as: .last)
            XCTAssertEqual(scene.value(at: cut), defect == nil ? [2] : [1])
            scene.mirror(3, serial: 2, epoch: scene.configuration.epoch, as: .leading)
            XCTAssertEqual(scene.value(at: cut), defect == nil ? [2] : [1])
        }
    }

    func test_lockOfABackup_isNotGrantedAmidABatch() {
        for defect in [nil, Defect.cutHeldShards] {
            let scene = Scene(defect)
            scene.mirror(1, serial: 1, epoch: scene.configuration.epoch, as: .leading)
            XCTAssertEqual(scene.lockForCut() == nil, defect == nil)
        }
    }

    func test_lockOfABackup_endsWhenABatchBegins() throws {
        for defect in [nil, Defect.cutPastBatches] {
            let scene = Scene(defect)
            let (cut, lock) = (scene.openCut(), try XCTUnwrap(scene.lockForCut()))
            scene.mirror(1, serial: 1, epoch: scene.configuration.epoch, as: .leading)
            let outcome = scene.ask(.crossSlot(.markCut(lock.ticket, cut.number)), of: [], in: lock.slot)
            switch outcome {
            case .refused(.interrupted): XCTAssertNil(defect)
            case .written: XCTAssertNotNil(defect)
            default: XCTFail("\(String(describing: outcome))")
            }
        }
    }

    func test_reader_waitsForABatchThatOutlastsItsTimeout() {
        let scene = Scene(nil)
        var outcome: Outcome?
        scene.mirror(1, serial: 1, epoch: scene.configuration.epoch, as: .leading)
        scene.read { outcome = $0 }
        for _ in 0..<10 {
            scene.world.run(for: .milliseconds(500))
            scene.mirror(2, serial: 1, epoch: scene.configuration.epoch, as: .leading)
        }
        XCTAssertNil(outcome)
        scene.mirror(3, serial: 1, epoch: scene.configuration.epoch, as: .last)
        XCTAssertTrue(scene.world.run(upTo: .seconds(1)) { outcome != nil })
        guard case .found(let entry)? = outcome else { return XCTFail("\(String(describing: outcome))") }
        XCTAssertEqual(entry.value, [3])
    }

    func test_garbageOfTheSource_isCollectedOnlyAfterAPromotion() {
        for defect in [nil, Defect.collectMirroredGarbage] {
            var scene = Scene(defect)
            let (id, slot) = (CollectionID(version: Version(epoch: 1, sequence: 1), number: 0), scene.slot)
            let (marker, page) = (id.name(in: .garbage, of: slot), id.name(in: .pages, of: slot) + [0, 0, 0, 1])
            var write = MirrorWrite(.changes, mask: PageMask(high: 1, low: 1))
            write.changes = [marker, page].map { MirrorChange(.set(.plain([])), of: $0, in: slot) }
            write.epoch = scene.configuration.epoch
            scene.ask(.mirror(write), of: [])
            func keepsPages() -> Bool {
                _ = scene.value
                return !scene.world.run(upTo: .seconds(10)) {
                    !scene.ring[scene.leader].hasRecords(of: [.pages, .garbage], in: slot)
                }
            }
            XCTAssertEqual(keepsPages(), defect == nil)
            scene.isPromoted = true
            XCTAssertFalse(keepsPages())
        }
    }

    func test_writeOfAClient_isRefusedByTheLeader() {
        let scene = Scene(nil)
        scene.mirror(2, serial: 1, epoch: scene.configuration.epoch)
        scene.ask(.write(Write(.set([3]), for: .forever)), of: scene.key)
        XCTAssertEqual(scene.value, [2])
    }
}
