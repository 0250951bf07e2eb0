import TorcProtocol
import XCTest

final class RedisReplyTests: XCTestCase {
    func test_reply_isTakenOnlyWhenWhole() {
        let whole = Array("*6\r\n+OK\r\n-ERR x\r\n:-3\r\n$2\r\n\r\n\r\n$-1\r\n*-1\r\n".utf8)
        for count in 0..<whole.count {
            var (part, tokens) = (Array(whole[..<count]), RESPTokens(whole[..<count]))
            XCTAssertNil(RedisReply(takenFrom: &part))
            XCTAssertEqual(part.count, count)
            XCTAssertNil(tokens.nextValue())
        }
        var input = whole + [0x2B]
        var tokens = RESPTokens(input[...])
        XCTAssertEqual(tokens.nextValue(), whole[...])
        XCTAssertEqual(
            RedisReply(takenFrom: &input),
            .array([.status("OK"), .error("ERR x"), .integer(-3), .bulk([0x0D, 0x0A]), .null, .nullArray]))
        XCTAssertEqual(input, [0x2B])
    }

    func test_malformedReply_becomesAnError() {
        for text in ["", "OK", ":x", "$-2", "$1\r\nab", "$99999999999999999999", String(repeating: "*1\r\n", count: 17)] {
            var input = Array((text + "\r\n").utf8)
            XCTAssertEqual(RedisReply(takenFrom: &input)?.errorText?.hasPrefix("malformed reply"), true, text)
        }
    }
}
