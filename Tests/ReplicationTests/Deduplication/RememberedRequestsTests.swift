import TorcBase
import TorcModel
import TorcWire
import XCTest

@testable import TorcReplication

final class RememberedRequestsTests: XCTestCase {
    private static let answers: [WriteAnswer] = [
        .written(), .written(number: 0), .written(number: -7), .written(number: .max), .written(number: .min),
        .written(number: .min + 1), .written(number: .min + 2), .written(.value([1, 2])), .conflict(.nothing),
        .refused(.overflow), .batch([.written(), .conflict(.replaced(Version(rawValue: 3)))]),
    ]

    private func request(_ number: UInt64, _ random: inout Random) -> RememberedRequest {
        RememberedRequest(
            request: RequestID(origin: random.next(), number: number), version: Version(epoch: 2, sequence: number),
            timestamp: Timestamp(milliseconds: random.next()), answer: BriefAnswer(Self.answers.randomElement(using: &random)!))
    }

    func test_anyOrderOfChanges_isWhatAnArrayWouldHave() {
        for seed in UInt64(1)...50 {
            var random = Random(seed: seed)
            var requests = RememberedRequests()
            var model: [RememberedRequest] = []
            var added: UInt64 = 0
            // Grows for a while, then shrinks, so that the ring is full and empty at all of its places.
            for step in 0..<600 {
                let grows = step / 100 % 2 == 0
                switch Int.random(in: 0..<10, using: &random) {
                case 0..<(grows ? 7 : 3):
                    added += 1
                    model.append(request(added, &random))
                    requests.append(model[model.count - 1])
                case 9 where !model.isEmpty: XCTAssertEqual(requests.removeLast(), model.removeLast())
                default: if !model.isEmpty { XCTAssertEqual(requests.removeFirst(), model.removeFirst()) }
                }
                XCTAssertEqual(requests.count, model.count)
                XCTAssertEqual(requests.latestVersion, model.last?.version)
                if let first = model.first { XCTAssertEqual(requests.oldestVersion, first.version) }
            }
            XCTAssertEqual(requests.all, model, "seed \(seed)")
        }
    }
}
