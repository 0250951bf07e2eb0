import TorcRedis
import TorcRequests
import XCTest

final class UndoingTests: XCTestCase {
    private func undoing(_ line: String, _ reply: String) -> String? {
        let bytes = reply.split(separator: " ").flatMap { "\($0)\r\n".utf8 }
        return RESPCommand(line.utf8.split(separator: 0x20).map(Array.init)).undoing(bytes[...]).map { push in
            (0..<push.count).map { push.slice($0).text }.joined(separator: " ")
        }
    }

    func test_whatWasPopped_goesBackWhereItWas() {
        XCTAssertEqual(undoing("BRPOP a b 0", "*2 $1 b $2 $1"), "rpush b $1")
        XCTAssertEqual(undoing("blmpop 0 1 a LEFT COUNT 2", "*2 $1 a *2 $1 x $1 y"), "lpush a y x")
        XCTAssertEqual(undoing("blmpop 0 1 left right", "*2 $4 left *1 $1 x"), "rpush left x")
        XCTAssertEqual(undoing("bzpopmin z 0", "*3 $1 z $1 m ,1.5"), "zadd z nx 1.5 m")
        XCTAssertNil(undoing("blpop a 1", "*-1"))
        XCTAssertNil(undoing("blmove a b left left 0", "$1 x"))
    }
}
