import XCTest

@testable import TorcModel
@testable import TorcRedis

final class SingleLayoutSessionTests: XCTestCase {
    private let client = TestSession()

    override func setUp() { client.session.layout = .single }

    func test_everyWayToDatabaseZero_leadsToItsSlot() throws {
        for way in [[], ["SELECT 1", "SELECT 0"], ["SELECT 1", "RESET"], ["SELECT 1", "MULTI", "SELECT 0", "EXEC"]] {
            for line in way { _ = try client(line) }
            XCTAssertEqual(client.session.database, .zeroInOneSlot, "\(way)")
        }
    }

    func test_relocations_knowDatabaseZeroByItsNumber() throws {
        try client.check([
            ("SWAPDB 0 1", "+across slots from \(min(Database.zeroInOneSlot.slot(of: []), Database(number: 1).slot(of: [])))"),
            ("SWAPDB 0 0", "+OK"), ("COPY a b DB 0", ":0"),
            ("MOVE a 0", "-ERR source and destination objects are the same"),
        ])
    }
}
