import TorcHistory
import TorcProtocol
import XCTest

@testable import torc_torture

final class CollectionTalkTests: XCTestCase {
    private func result(_ key: String, _ call: KeyCall, _ reply: RedisReply) throws -> KeyResult? {
        CollectionCall(key: try XCTUnwrap(CollectionKey(key)), call: call).result(of: reply)
    }

    private func bulks(_ texts: [String]) -> RedisReply { .array(texts.map { .bulk(Array($0.utf8)) }) }

    func test_hash_writtenInPart_isNoResult() throws {
        let whole = Array(repeating: "a", count: 24)
        XCTAssertEqual(try result("db0-hash-k", .get, bulks(whole)), .value(Array("a".utf8)))
        XCTAssertEqual(try result("db0-hash-k", .get, bulks([])), .value(nil))
        XCTAssertNil(try result("db0-hash-k", .get, bulks(whole.dropLast())))
        XCTAssertNil(try result("db0-hash-k", .get, bulks(whole.dropLast() + ["b"])))
    }

    func test_nestedReply_isReadOnlyWhenWhole() throws {
        let whole = Array("*1\r\n*2\r\n$3\r\n1-0\r\n*2\r\n$1\r\ne\r\n$2\r\na;\r\n".utf8)
        for count in 0..<whole.count {
            var part = Array(whole.prefix(count))
            XCTAssertNil(RedisReply(takenFrom: &part))
            XCTAssertEqual(part.count, count)
        }
        var bytes = whole
        XCTAssertEqual(try result("db1-stream-k", .get, try XCTUnwrap(RedisReply(takenFrom: &bytes))), .value(Array("a;".utf8)))
    }

    func test_keyInNeitherDatabase_isLookedForInBoth_andNotRead() {
        var talk = CollectionTalk()
        var step = TalkStep.send(talk.begin(.get, key: "swapped-list-k"))
        var selected: Set<String> = []
        while case .send(let bytes) = step {
            let command = String(decoding: bytes, as: UTF8.self)
            let selects = command.contains("SELECT")
            if selects { selected.insert(command) }
            step = talk.onReply(selects ? .status("OK") : .error("ELSEWHERE the key is in the other database"))
        }
        XCTAssertEqual(selected.count, 2)
        XCTAssertEqual(step, .end(.refused("the key is in neither database")))
    }
}
