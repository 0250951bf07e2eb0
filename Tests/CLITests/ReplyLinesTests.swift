import TorcSnapshot
import TorcClient
import XCTest

@testable import torc

final class ReplyLinesTests: XCTestCase {
    func test_element_ofAnyBytes_isOneLineThatCanBeTypedAgain() throws {
        for bytes in (0...255).map({ [0x61, UInt8($0)] }) + [[], Array("“é”".utf8)] {
            let lines = ReplyLines.lines(of: .array([.string(bytes)]))
            XCTAssertFalse(lines[0].contains { $0 < 0x20 })
            XCTAssertEqual(try lines.map(Words.split), [[bytes]])
            XCTAssertEqual(ReplyLines.lines(of: .string(bytes)), [bytes])
        }
    }

    func test_pairs_standInColumns() {
        let reply = TorcReply.array([.array([.string([0x61]), .double(1.5)]), .array([.string([0x62, 0x62]), .integer(2)])])
        XCTAssertEqual(ReplyLines.lines(of: reply).map(String.init(word:)), ["a   1.5", "bb  2"])
        let scan = TorcReply.array([.integer(0), .array(reply.elements.flatMap(\.elements))])
        XCTAssertEqual(ReplyLines.lines(ofScan: scan).map(String.init(word:)), ["0", "  a   1.5", "  bb  2"])
    }

    func test_helpAndCompletion_knowCollections() {
        XCTAssertEqual(Command.manual(of: "lpop")?.hasPrefix("LPOP key [count]\n"), true)
        XCTAssertEqual(Command.manual(of: "streams")?.contains("XGROUP CREATE key"), true)
        XCTAssertTrue(Command.names.contains("ZRANGE") && !Command.names.contains("MULTI"))
        XCTAssertTrue(Command.flags(of: "zrange").contains("WITHSCORES"))
    }
}
