import TorcProtocol
import TorcRequests
import XCTest

@testable import TorcRedis

final class SplitReadTests: XCTestCase {
    private func split(_ line: String, replyBytesMax: Int = 100) throws -> SplitRead? {
        let command = RESPCommand(line.utf8.split(separator: 0x20).map(Array.init))
        return try SplitRead(command, XCTUnwrap(CommandTable.find(command)), replyBytesMax: replyBytesMax)
    }

    private func reply(_ resp: String) -> Outcome {
        var reply = ProcedureReply()
        Array(resp.utf8).withUnsafeBytes { reply.append(reply: $0) }
        return .answer(.reply(reply.bytes))
    }

    private func merged(_ line: String, _ outcomes: [Outcome], replyBytesMax: Int = 100) throws -> String {
        var read = try XCTUnwrap(split(line, replyBytesMax: replyBytesMax))
        for (part, outcome) in outcomes.enumerated().reversed() {
            XCTAssertFalse(read.isComplete)
            read.add(outcome, ofPart: part)
        }
        XCTAssertTrue(read.isComplete)
        var writer = RESPWriter(.two)
        read.write(to: &writer)
        return writer.output.whole[...].text
    }

    func test_split_keepsTheOrderOfKeysWithinASlot() throws {
        let read = try XCTUnwrap(split("MGET a b {a}c a"))
        XCTAssertEqual(read.parts.map(\.keys), [[1, 3, 4], [2]])
        XCTAssertEqual(read.command(of: read.parts[0]).count, 4)
    }

    func test_writes_andVeryLargeReads_areNotSplit() throws {
        for line in ["MSET a 1 b 2", "DEL a b", "UNLINK a b", "MGET" + (0..<20_000).map { " \($0)" }.joined()] {
            XCTAssertNil(try split(line))
        }
    }

    func test_values_comeBackInTheOrderOfTheKeys_whateverBytesTheyHave() throws {
        XCTAssertEqual(
            try merged("MGET a b {a}c {a}d", [reply("*3\r\n$4\r\n\r\n$1\r\n_\r\n$0\r\n\r\n"), .notFound]),
            "*4\r\n$4\r\n\r\n$1\r\n$-1\r\n$-1\r\n$0\r\n\r\n")
        XCTAssertEqual(try merged("EXISTS a b {a}c", [reply(":2\r\n"), reply(":1\r\n")]), ":3\r\n")
    }

    func test_failureOfOnePart_orTooLongAReply_failsTheCommand() throws {
        XCTAssertTrue(try merged("EXISTS a b", [reply(":1\r\n"), .busy("b")]).hasSuffix("nothing was done\r\n"))
        XCTAssertTrue(try merged("MGET a b", [reply("*1\r\n$2\r\nxx\r\n"), .notFound], replyBytesMax: 1).hasPrefix("-ERR"))
    }
}
