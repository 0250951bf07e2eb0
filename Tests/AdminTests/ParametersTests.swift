import TorcBase
import TorcTestSupport
import TorcModel
import XCTest

@testable import TorcAdmin

final class ParametersTests: XCTestCase {
    private func parameters(_ text: String) throws -> Parameters {
        Parameters(try text.split(separator: " ").map { try XCTUnwrap(Parameter(assignment: String($0))) })
    }

    func test_maxmemory_takesTheUnitsOfRedis() throws {
        let sizes: [String: UInt64] = [
            "0": 0, "7b": 7, "1k": 1_000, "1KB": 1_024, "100mb": 100 << 20, "2G": 2_000_000_000, "1GiB": 1 << 30,
        ]
        for (text, bytes) in sizes { XCTAssertEqual(try parameters("maxmemory=\(text)").maxmemory, bytes, text) }
    }

    func test_badValuesAndNames_areRefused() {
        let bad = [
            "maxmemory=", "maxmemory=-1", "maxmemory=1.5gb", "maxmemory=99999999999gb", "maxmemory-policy=lru",
            "durability=async",
            "maxmemory-samples=0", "script-time-limit=0", "db256.maxmemory=1", "db01.maxmemory=1", "xy1.maxmemory=1",
            "db.maxmemory=1",
            "db1.script-time-limit=5", "db1.durability=never",
        ]
        for word in bad { XCTAssertThrowsError(try SettingsChange.read(["RING", "maxmemory=1gb", word]), word) }
    }

    func test_database_goesByTheRingUnlessItHasItsOwn() throws {
        var all = try parameters(
            "maxmemory-policy=allkeys-lru db1.maxmemory=0 db2.maxmemory-policy=noeviction db0.durability=async")
        XCTAssertEqual((0...2).map { all[Database(number: $0)].policy }, [.allKeysLRU, .allKeysLRU, .noEviction])
        XCTAssertEqual((0...2).map { all[Database(number: $0)].maxmemory }, [nil, 0, nil])
        XCTAssertEqual(all[.zeroInOneSlot].durability, .async)
        for parameter in all.assigned { all.set(Parameter(parameter.key, nil)) }
        XCTAssertEqual(all, Parameters())
    }

    func test_history_keepsThem() throws {
        let wanted = try parameters("db3.maxmemory=1mb script-time-limit=500")
        var history = RingHistory()
        history.add(.replicas(3), "", at: Timestamp(milliseconds: 1))
        for parameter in wanted.assigned { history.add(.parameter(parameter), "", at: Timestamp(milliseconds: 1)) }
        let settings = try XCTUnwrap(RingHistory(history.bytes).state.settings)
        XCTAssertEqual(settings.parameters, wanted)
        XCTAssertEqual(try settings.reread(), settings)
    }

    func test_command_ofSeveral_isReadAsItWasWritten() throws {
        let words = "RING replicas=2 db1.maxmemory=default notify-keyspace-events= maxmemory-policy=volatile-ttl"
        XCTAssertEqual(try SettingsChange.read(words.split(separator: " ").map(String.init))?.command, words)
    }
}
