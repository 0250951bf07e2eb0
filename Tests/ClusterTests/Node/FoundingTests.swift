import TorcBase
import TorcModel
import XCTest

@testable import TorcCluster

/// Nodes that are started with lists of each other: one ring comes about, or none, and never two.
final class FoundingTests: XCTestCase {
    /// Each node's list names all, in another order and by other names.
    private func lists(_ count: Int, _ random: inout Random) -> [[NodeAddress]] {
        (0..<count).map { _ in
            (0..<count).shuffled(using: &random).map { FoundingWorld.address(of: $0, alias: Int(random.next() % 3)) }
        }
    }

    func test_sameList_atOnce_makesOneRing() {
        for seed in 1...60 as ClosedRange<UInt64> {
            var random = Random(seed: seed)
            let count = 2 + Int(random.next() % 4)
            var world = FoundingWorld(lists: lists(count, &random), seed: seed)
            for node in 0..<count { world.start(node, at: .milliseconds(Int(random.next() % 300))) }
            world.run(for: .seconds(60))
            XCTAssertEqual(world.founders.count, 1, "seed \(seed)")
            XCTAssertEqual(world.nodesInRing, count, "seed \(seed)")
        }
    }

    func test_sameList_withReaders_isMadeByAnother() {
        for seed in 1...40 as ClosedRange<UInt64> {
            var random = Random(seed: seed)
            let count = 3 + Int(random.next() % 3)
            var world = FoundingWorld(lists: lists(count, &random), seed: seed)
            world.readers = [0, Int(random.next() % UInt64(count))]
            for node in 0..<count { world.start(node, at: .milliseconds(Int(random.next() % 300))) }
            world.run(for: .seconds(60))
            XCTAssertEqual(world.founders.count, 1, "seed \(seed)")
            XCTAssertTrue(world.readers.isDisjoint(with: world.founders), "seed \(seed)")
            XCTAssertEqual(world.nodesInRing, count, "seed \(seed)")
        }
    }

    func test_sameList_lateStartsLostWordsAndRestarts_neverMakeTwoRings() {
        for seed in 1...60 as ClosedRange<UInt64> {
            var random = Random(seed: seed)
            let count = 2 + Int(random.next() % 4)
            var world = FoundingWorld(lists: lists(count, &random), seed: seed)
            world.lossPercent = 20
            world.delayMax = .seconds(3)
            for node in 0..<count {
                world.start(node, at: .milliseconds(Int(random.next() % 20_000)))
                for _ in 0..<(random.next() % 4) {
                    world.restart(node, at: .milliseconds(Int(random.next() % 30_000)), withEmptyDisk: random.next() % 2 == 0)
                }
            }
            world.run(for: .seconds(40))
            XCTAssertLessThanOrEqual(world.founders.count, 1, "seed \(seed)")
            world.lossPercent = 0
            world.delayMax = .milliseconds(20)
            world.run(for: .seconds(120))
            XCTAssertEqual(world.founders.count, 1, "seed \(seed)")
            XCTAssertEqual(world.nodesInRing, count, "seed \(seed)")
        }
    }

    /// Any lists at all: who has not heard of each other may wait for ever, but makes no second ring.
    func test_differentLists_neverMakeTwoRingsThatWereToBeOne() {
        for seed in 1...60 as ClosedRange<UInt64> {
            var random = Random(seed: seed)
            let count = 3 + Int(random.next() % 3)
            // A chain: everybody belongs together.
            let lists = (0..<count).map { node in
                (0..<count).filter { $0 == node || abs($0 - node) == 1 || random.next() % 3 == 0 }
                    .map { FoundingWorld.address(of: $0, alias: 0) }
            }
            var world = FoundingWorld(lists: lists, seed: seed)
            world.delayMax = .milliseconds(500)
            for node in 0..<count { world.start(node, at: .milliseconds(Int(random.next() % 10_000))) }
            world.run(for: .seconds(60))
            XCTAssertLessThanOrEqual(world.founders.count, 1, "seed \(seed)")
        }
    }

    func test_oneOfTheListIsMissing_makesNoRing_andOneWhenItComes() {
        var random = Random(seed: 1)
        var world = FoundingWorld(lists: lists(3, &random), seed: 1)
        world.start(0, at: .zero)
        world.start(1, at: .zero)
        world.run(for: .seconds(30))
        XCTAssertEqual(world.founders, [])
        guard case .awaits(let missing) = world.state(of: 0) else { return XCTFail("\(world.state(of: 0))") }
        XCTAssertEqual(missing.map(\.port), [2])
        world.start(2, at: .zero)
        world.run(for: .seconds(30))
        XCTAssertEqual(world.founders.count, 1)
        XCTAssertEqual(world.nodesInRing, 3)
    }

    /// The others have lost their disks, and this one has the data.
    func test_oneOfTheListHasARing_andIsSlowToStart_isWaitedFor() {
        var random = Random(seed: 2)
        var world = FoundingWorld(lists: lists(3, &random), seed: 2)
        world.start(0, at: .zero)
        world.start(1, at: .zero)
        world.putIntoRing(2)
        world.start(2, at: .seconds(20))
        world.run(for: .seconds(40))
        XCTAssertEqual(world.founders, [])
        XCTAssertEqual(world.nodesInRing, 3)
    }

    func test_ownAddressAlone_isSeen_andMakesNoRing() {
        let own = (0..<2).map { FoundingWorld.address(of: 0, alias: $0) }
        var world = FoundingWorld(lists: [own], seed: 3)
        world.start(0, at: .zero)
        world.run(for: .seconds(5))
        XCTAssertEqual(world.state(of: 0), .isAlone)
        XCTAssertEqual(world.founders, [])
    }

    func test_listOfOthers_joinsAndNeverFounds() {
        let lists = [[FoundingWorld.address(of: 1, alias: 0)], [FoundingWorld.address(of: 0, alias: 0)]]
        var world = FoundingWorld(lists: lists, seed: 4)
        world.start(0, at: .zero)
        world.start(1, at: .zero)
        world.run(for: .seconds(30))
        XCTAssertEqual(world.state(of: 0), .joins)
        XCTAssertEqual(world.founders, [])
    }
}
