import TorcRequests
import XCTest

@testable import TorcModel
@testable import TorcProtocol

/// Commands and their results in JSON, and that no answer shows the bytes of a head.
final class JSONCommandTests: XCTestCase {
    private let request = JSONRequest(kind: .command(RESPCommand([[0x41]])))

    private func read(_ bytes: some Sequence<UInt8>) throws -> JSONRequest? {
        let reader = JSONRequestReader(parser: JSONRequestParser())
        reader.append(Array(bytes))
        return try reader.next()
    }

    private func answer(_ outcome: Outcome, to request: JSONRequest) throws -> JSONResponse {
        var (output, reader) = ([UInt8](), JSONResponseReader())
        JSONResponseWriter.write(outcome, to: request, node: try XCTUnwrap(NodeID("a")), into: &output)
        reader.append(output)
        return try XCTUnwrap(reader.next())
    }

    private func result(_ reply: some Sequence<UInt8>) throws -> String? {
        try answer(Outcome(reply: Array(reply)), to: request).result.map { String(decoding: $0, as: UTF8.self) }
    }

    func test_command_ofAnyBytesAndManyWords_isReadAsItWasWritten() throws {
        for words: [[UInt8]] in [
            [[]], (0..<128).map { [$0, 0x5C] }, [[0x41], [0xFF]], Array(repeating: [0x5D, 0x2C], count: 20_000),
        ] {
            let name = RequestName(client: [0x61], sequence: 7, isRetry: true)
            let request = JSONRequest(
                kind: .command(RESPCommand(words)), consistency: .all, name: name, database: Database(number: 3))
            var bytes: [UInt8] = []
            try request.write(to: &bytes)
            XCTAssertEqual(try read(bytes), request)
        }
    }

    func test_command_cutOrMalformed_isRefused() throws {
        let text = Array(#" [ "a\"\u00e9" , -1.50e3 ]"#.utf8)
        XCTAssertEqual(try RESPCommand(json: text, isBase64: false), RESPCommand([Array("a\"é".utf8), Array("-1.50e3".utf8)]))
        for count in text.indices { XCTAssertThrowsError(try RESPCommand(json: Array(text[..<count]), isBase64: false)) }
        for words in ["[]", "[null]", "[1,]", "[[1]]", "{}", "1", "[1 2]", #"[1],"ttl":1"#, #"["?"],"encoding":"base64""#] {
            XCTAssertThrowsError(try read(#"{"type":"COMMAND","command":\#(words)}"#.utf8), words)
        }
    }

    func test_fieldCommand_ofOtherRequests_isAsUnknownAsItWas() throws {
        XCTAssertEqual(try read(#"{"type":"GET","key":"k","command":"x"}"#.utf8)?.kind, .operation(.get))
        XCTAssertThrowsError(try read(#"{"type":"GET","key":"k","command":["x"]}"#.utf8))
    }

    func test_result_hasTheShapeOfItsReply_andACutOneNone() throws {
        let reply = Array("%1\r\n$3\r\n\"\r\n\r\n*6\r\n:-1\r\n,1e+30\r\n,-inf\r\n_\r\n~0\r\n+OK\r\n".utf8)
        XCTAssertEqual(try result(reply), #"{"\"\r\n":[-1,1e+30,"-inf",null,[],"OK"]}"#)
        for count in reply.indices { XCTAssertNil(try result(reply[..<count])) }
        XCTAssertEqual(try result(Array("%1\r\n+a\r\n$1\r\n".utf8) + [0xFF, 13, 10]), #"{"YQ==":"/w=="}"#)
        XCTAssertNil(try result(String(repeating: "*1\r\n", count: 100_000).utf8))
    }

    func test_reply_thatIsNotKept_isAnUnknownOutcome() throws {
        let outcome = Outcome.written(version: .zero, timestamp: Timestamp(milliseconds: 0), result: .reply(nil))
        XCTAssertEqual(try answer(outcome, to: request).error?.hasSuffix(Outcome.unknownEnd), true)
        XCTAssertEqual(HTTPCommandRequest.response(to: outcome).status, .gatewayTimeout)
    }

    func test_head_inAnyAnswer_isShownByItsTypeAlone() throws {
        // Plain text, so that the fast way would take it.
        let head = Entry(.collection(Array("Dpacked".utf8)), version: .zero, timestamp: Timestamp(milliseconds: 0), expiry: nil)
        let old = Outcome.written(version: .zero, timestamp: head.timestamp, result: .old(.entry(head)))
        var answers = try [.found(head), .conflict(.entry(head)), .aborted(at: 0, .conflict(.entry(head))), old].map {
            try answer($0, to: JSONRequest(kind: .operation(.get), key: [0x61]))
        }
        var (output, writer) = ([UInt8](), JSONPlainWriter(node: try XCTUnwrap(NodeID("a"))))
        EntryRun([KeyedEntry(key: [0x61], entry: head)]).forEach { writer.write(.value($0), key: $0.key, into: &output) }
        answers.append(try JSONResponseParser().parse(output))
        for answer in answers {
            XCTAssertEqual(answer.holds, "hash")
            XCTAssertNil(answer.value ?? answer.old)
        }
        XCTAssertEqual(HTTPKeyRequest.response(toPlainGet: .found(head)).status, .conflict)
    }
}
