import TorcBase
import TorcRequests
import XCTest

@testable import TorcInterface
@testable import TorcModel

final class ConnectionOrderTests: XCTestCase {
    private typealias Request = ConnectionOrder.Request

    private func request(_ isWrite: Bool, _ slot: Int?) -> Request { Request(isWrite: isWrite, in: slot.flatMap { Slot($0) }) }

    private func order(isStrict: Bool, isOneLog: Bool) -> ConnectionOrder {
        var order = ConnectionOrder()
        order.follow(isStrict: isStrict, isOneLog: isOneLog)
        return order
    }

    /// The rules, for one request and one open request before it.
    private func conflict(_ new: Request, _ open: Request, isStrict: Bool, isOneLog: Bool) -> Bool {
        if !isOneLog, new.slot == nil || open.slot == nil || isStrict && new.slot != open.slot { return true }
        if !isOneLog, new.isWrite, new.handsOver, open.isWrite, new.slot != open.slot { return true }
        return new.isWrite && !open.isWrite && (isStrict || new.slot == nil || open.slot == nil || new.slot == open.slot)
    }

    func test_anyPipeline_holdsExactlyTheRequestsThatConflictWithAnOpenOne() {
        var random = Random(seed: 87)
        func chance(_ percent: Int) -> Bool { Int.random(in: 0..<100, using: &random) < percent }
        for (isStrict, isOneLog) in [(true, true), (true, false), (false, true), (false, false)] {
            var (order, sent, oldest, heldCount) = (order(isStrict: isStrict, isOneLog: isOneLog), [Request](), 0, 0)
            for _ in 0..<20_000 {
                var next = request(
                    chance(50), chance(5) ? nil : .random(in: 0..<3, using: &random))
                next.handsOver = chance(10)
                let open = UInt64(oldest)..<UInt64(sent.count)
                let mustWait = sent[oldest...].contains { conflict(next, $0, isStrict: isStrict, isOneLog: isOneLog) }
                guard order.admits(next, behind: open) != mustWait else { return XCTFail("\(next) behind \(sent[oldest...])") }
                if mustWait {
                    heldCount += 1
                } else {
                    order.note(next, behind: open)
                    sent.append(next)
                }
                if chance(30) { oldest = .random(in: oldest...sent.count, using: &random) }
            }
            XCTAssertTrue((1_000..<19_000).contains(heldCount))
        }
    }

    func test_views_areAdmittedUpToTheFirstWriteBehindARead() {
        let empty = UnsafeRawBufferPointer(start: nil, count: 0)
        for (kinds, count) in [("wwrr", 4), ("wrwr", 2), ("rw", 1), ("rrr", 3)] {
            for isOneLog in [true, false] {
                var order = order(isStrict: true, isOneLog: isOneLog)
                let views = kinds.map {
                    RequestView($0 == "w" ? .set(empty) : .get, slot: Slot(key: []), key: empty, consistency: .quorum)
                }
                XCTAssertEqual(views.withUnsafeBufferPointer { order.admit($0, behind: 0..<0) }, count, kinds)
                XCTAssertFalse(order.admits(request(true, 0), behind: 0..<UInt64(count)), kinds)
                XCTAssertTrue(order.admits(request(true, 0), behind: UInt64(count)..<UInt64(count)), kinds)
            }
        }
    }

    func test_requestsFromBeforeAChangeOfShape_holdAllLaterOnes() {
        for wasOneLog in [true, false] {
            var order = order(isStrict: true, isOneLog: wasOneLog)
            order.note(request(true, 1), behind: 0..<0)
            XCTAssertTrue(order.admits(request(true, 1), behind: 0..<1))
            order.follow(isStrict: true, isOneLog: !wasOneLog)
            XCTAssertFalse(order.admits(request(true, 1), behind: 0..<1))
        }
        #if DEFECTS
            var mutant = order(isStrict: true, isOneLog: true)
            mutant.defect = .passRequestsOfFormerShape
            mutant.note(request(true, 1), behind: 0..<0)
            mutant.follow(isStrict: true, isOneLog: false)
            XCTAssertTrue(mutant.admits(request(true, 1), behind: 0..<1))
        #endif
    }

    func test_openBundle_holdsItsOwnCommands() {
        var order = order(isStrict: true, isOneLog: false)
        XCTAssertEqual(order.offerBundle(behind: 0..<0), 1_024)
        order.onBundleSent()
        XCTAssertNil(order.offerBundle(behind: 0..<0))
        XCTAssertFalse(order.admits(request(true, 1), behind: 0..<0))
        order.onBundleEnded(unitCount: 10, isDeclined: true)
        XCTAssertEqual(order.offerBundle(behind: 0..<0), 5)
    }

    func test_readBeyondTheLimit_stillHoldsItsWrite() {
        var (order, count) = (order(isStrict: false, isOneLog: false), ReadHashes.countMax + 1)
        for index in 0..<count { order.note(request(false, index), behind: 0..<UInt64(index)) }
        XCTAssertFalse(order.admits(request(true, count - 1), behind: 0..<UInt64(count)))
    }
}
