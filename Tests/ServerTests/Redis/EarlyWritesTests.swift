import TorcModel
import TorcRequests
import XCTest

@testable import TorcCluster
@testable import TorcRedisServer
@testable import TorcServer
@testable import TorcServing

final class EarlyWritesTests: RedisTestCase {
    private let slot = Slot(key: Array("a".utf8))

    func test_wait_afterWritesInSeveralSlots_answersForTheOneThatFewestHave() throws {
        redis.earlyWrites.databases = AsyncDatabases([.zero])
        var ofFirst = Outcome.answer(.count(1))
        sink.answerAtOnce = { [unowned self] in
            if case .query(.holders) = $0.operation, $0.slot == slot { ofFirst } else { outcome($0) }
        }
        holders = 2
        let client = try connect()
        XCTAssertEqual(reply(to: "SET a 1\r\nSET b 1\r\nWAIT 2 10", from: client), "+OK +OK :1")
        ofFirst = .notFound
        XCTAssertEqual(reply(to: "WAIT 2 0", from: client), ":0")
        XCTAssertEqual(reply(to: "WAIT 2 0", from: client), ":2")
    }

    func test_writes_ofAnEpochThatHasEnded_areKeptForThoseWhoWroteInIt() {
        for slot in [slot, Database(number: 1).slot(of: [])] {
            let all = EarlyWrites()
            let (old, new) = (Version(epoch: 1, sequence: 5), Version(epoch: 2, sequence: 1))
            var (early, late): (EarlyWrites.Record?, EarlyWrites.Record?) = (nil, nil)
            all.note((slot, old), in: &early)
            all.note((slot, new), in: &late)
            all.note((slot, new), in: &early)
            XCTAssertEqual(early.map(all.writes)?.map(\.version), [old, new])
            XCTAssertEqual(late.map(all.writes)?.map(\.version), [new])
        }
    }
}
