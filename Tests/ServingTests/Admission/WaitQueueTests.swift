import TorcBase
import TorcModel
import TorcTestShards
import TorcWire
import XCTest

@testable import TorcReplication
@testable import TorcServing

final class WaitQueueTests: XCTestCase {
    private let queue = WaitQueue()
    private let replicas = [[1], [2]].map { Replica(shard: Slot(key: $0).shard) }

    private func request(_ number: UInt64, in replica: Replica, connection: UInt64 = 1) -> HeldRequest {
        let request = ForwardedRequest(
            number: number, request: RequestID(origin: 1, number: number), slot: replica.firstSlot, epoch: 1, firstEpoch: 1,
            isResend: false, consistency: .quorum, key: [], operation: .get, lane: Lane(ofToken: connection << 48))
        return HeldRequest(request: request, origin: .coordinator, since: .zero)
    }

    func test_anyOperations_keepEachLineInOrder_andTheCountsRight() throws {
        var random = Random(seed: 1)
        var model: [WaitQueue.Key: [UInt64]] = [:]
        for number in UInt64(0)..<3_000 {
            let replica = try XCTUnwrap(replicas.randomElement(using: &random))
            let held = request(number, in: replica, connection: .random(in: 1...2, using: &random))
            let isParked = Bool.random(using: &random)
            let key = isParked ? WaitQueue.Key(replica.shard, held.request.lane, of: .coordinator) : .init(replica.shard)
            switch Int.random(in: 0..<7, using: &random) {
            case 0:
                queue[key].map(queue.removeFirst)
                model[key] = model[key].map { Array($0.dropFirst()) }
            case 1, 2:
                queue.filter(queue[key]) { $0.request.number % 2 == number % 2 }
                model[key]?.removeAll { $0 % 2 != number % 2 }
            case 3:
                XCTAssertEqual(
                    queue.takeAll(of: replica).map(\.request.number), model.removeValue(forKey: .init(replica.shard)) ?? [])
            default:
                queue.append(held, to: replica, isParked: isParked)
                model[key, default: []].append(number)
            }
            model = model.filter { !$0.value.isEmpty }
            XCTAssertEqual(
                queue[key].map { line in (0..<line.requests.count).map { line.requests[$0].request.number } }, model[key])
            XCTAssertEqual(queue.parkedCount, model.filter(\.key.isParked).values.joined().count)
            XCTAssertEqual(queue.hasAny(in: replica), model[.init(replica.shard)] != nil)
        }
    }

    func test_lines_areListedOldestFirst() {
        let keys = (1...20).map { queue.append(request(1, in: replicas[0], connection: $0), to: replicas[0], isParked: true).key }
        XCTAssertEqual(queue.lines { _ in true }.map(\.key), keys)
    }

    /// Otherwise the next request would count as having fetched for too long, and would read the disk on the loop.
    func test_firstRequestExpires_theNextStartsWithoutFetches() {
        let line = queue.append(request(1, in: replicas[0]), to: replicas[0], isParked: true)
        queue.append(request(2, in: replicas[0]), to: replicas[0], isParked: true)
        line.fetches.count = 3
        queue.filter(line) { _ in true }
        XCTAssertEqual(line.fetches.count, 3)
        queue.filter(line) { $0.request.number == 2 }
        XCTAssertEqual(line.fetches.count, 0)
    }
}
