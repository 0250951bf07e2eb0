import TorcBase
import TorcModel
import TorcWire
import XCTest

@testable import TorcReplication

/// Request ids that share a log entry.
final class SharedRequestTests: XCTestCase {
    private static let replies = ["+OK\r\n", ":0\r\n", ":123456789012\r\n", ":-1\r\n", "$3\r\nabc\r\n", "-ERR no\r\n"]
    private static let answers =
        [BriefAnswer(), BriefAnswer(.written(.reply(nil)))]
        + replies.map { reply in Array(reply.utf8).withUnsafeBytes(BriefAnswer.init(reply:)) }

    /// Entry `sequence` has every second number up to 100 times that.
    private func entry(_ sequence: UInt64) -> RememberedRequest {
        var shared = SharedAnswers(reserving: Self.answers.count)
        for (index, answer) in Self.answers.enumerated() { shared.append(answer, distance: 2 * UInt64(index)) }
        return RememberedRequest(
            request: id(100 * sequence), version: Version(epoch: 1, sequence: sequence), timestamp: Timestamp(milliseconds: 1),
            answer: BriefAnswer(shared))
    }

    private func id(_ number: UInt64) -> RequestID { RequestID(origin: 7, number: number) }

    private func table(_ count: UInt64, countMax: Int = 100_000) -> RequestTable {
        let table = RequestTable(countMax: countMax)
        for sequence in 1...count { table.remember(entry(sequence), now: .zero) { _ in } }
        return table
    }

    func test_find_givesEachRequestItsOwnAnswer_andNoneToOthers() {
        let table = table(3)
        for (index, answer) in Self.answers.enumerated() {
            let found = table.find(id(200 - 2 * UInt64(index)))
            XCTAssertEqual(found?.answer, answer)
            XCTAssertEqual(found?.version.sequence, 2)
            XCTAssertNil(table.find(id(199 - 2 * UInt64(index))))
        }
        XCTAssertNil(table.find(RequestID(origin: 8, number: 199)))
    }

    func test_limits_countRequests_andTheMarkCoversAllThatAreForgotten() {
        let table = table(200, countMax: 100 * Self.answers.count)
        XCTAssertEqual(table.count, 100)
        XCTAssertNil(table.find(id(9_998)))
        XCTAssertTrue(table.mayHaveForgotten(id(9_998), firstEpoch: 1))
        XCTAssertEqual(table.tail(latest: 3 * Self.answers.count).forgotten.sequence, 197)
        table.undo(after: Version(epoch: 1, sequence: 150))
        XCTAssertEqual(table.idCount, 50 * Self.answers.count)
        XCTAssertNil(table.find(id(15_098)))
    }

    func test_wireFormat_roundTrips_andRejectsAWrongCount() throws {
        var writer = ByteWriter()
        writer.write(entry(1).answer)
        var reader = ByteReader(writer.bytes)
        XCTAssertEqual(try reader.read() as BriefAnswer, entry(1).answer)
        var wrong = writer.bytes
        wrong[2] += 1
        for bytes in [wrong] + (0..<writer.count).map({ Array(writer.bytes.prefix($0)) }) {
            var reader = ByteReader(bytes)
            XCTAssertThrowsError(try reader.read() as BriefAnswer)
        }
    }
}
