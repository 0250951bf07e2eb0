import TorcRequests
import XCTest

@testable import TorcBase
@testable import TorcModel
@testable import TorcProtocol

final class HTTPRequestTests: XCTestCase {
    private func message(_ line: String, _ fields: [HTTPFieldName: String] = [:], body: String = "") -> HTTPMessage {
        let words = line.split(separator: " ", maxSplits: 1)
        var message = HTTPMessage()
        message.method = String(words[0])
        message.target = Array(words[1].utf8)
        message.body = Array(body.utf8)
        for (name, value) in fields { message[name] = value }
        return message
    }

    private func key(_ line: String, _ fields: [HTTPFieldName: String] = [:], body: String = "") throws -> HTTPKeyRequest {
        let request = try HTTPRequest(message(line, fields, body: body))
        guard case .key(let asked) = request.kind else { throw HTTPFault(.notFound, "no key") }
        XCTAssertEqual(request.isChange, asked.operation.isWrite)
        return asked
    }

    private func fault(_ line: String, _ fields: [HTTPFieldName: String] = [:]) -> HTTPStatus? {
        do throws(HTTPFault) { _ = try HTTPRequest(message(line, fields)) } catch { return error.status }
        return nil
    }

    func test_key_isWhatThePathSays_anyBytes() throws {
        for (path, name) in [
            ("/kv/a", "a"), ("/kv/a/b", "a/b"), ("/kv/a%2Fb%20+", "a/b +"), ("/kv//", "/"), ("/kv/%2E%2E", ".."),
            ("/kv/a?redirect=1", "a"),
            ("http://other:1/kv/a", "a"), ("/get?key=a+b%2B", "a b+"), ("/get?key=..", ".."), ("/kv/a#b", "a"),
        ] { XCTAssertEqual(try key("GET \(path)").key, Array(name.utf8), path) }
        XCTAssertEqual(try key("GET /kv/%00%ff").key, [0, 255])
        for path in [
            "/kv/%", "/kv/%4", "/kv/%zz", "/kv/../a", "/kv/a/./b", "/get", "/get?key=", "/kv/a?tll=5", "/kv/a?consistency=two",
        ] {
            XCTAssertEqual(fault("GET \(path)"), .badRequest, path)
        }
        XCTAssertEqual(fault("GET /kv/" + String(repeating: "a", count: Limits.keyBytesMax + 1)), .uriTooLong)
        XCTAssertEqual(fault("GET /elsewhere"), .notFound)
        XCTAssertEqual(fault("PATCH /kv/a"), .methodNotAllowed)
        XCTAssertEqual(fault("DELETE /kv"), .methodNotAllowed)
    }

    func test_root_isAPageForBrowsers_andTextForOthers() throws {
        let browser = "text/html,application/xhtml+xml;q=0.9,*/*;q=0.8"
        for (path, accept, kind) in [
            ("/", browser, HTTPRequest.Kind.board), ("/?a=b", browser, .board), ("/", "*/*", .help), ("/help", browser, .help),
        ] { XCTAssertEqual(try HTTPRequest(message("GET \(path)", [.accept: accept])).kind, kind, path) }
        XCTAssertEqual(try HTTPRequest(message("GET /")).kind, .help)
        XCTAssertEqual(fault("POST /", [.accept: browser]), .methodNotAllowed)
    }

    func test_redirect_isWhatWasAskedFor_atAnotherNode() throws {
        let node = try XCTUnwrap(NodeAddress("10.0.0.2:8081"))
        for (target, relative) in [
            ("/kv/a%20b?redirect=1", "/kv/a%20b?redirect=1"), ("http://first:1/kv/a", "/kv/a"), ("/kv/é", "/kv/%C3%A9"),
        ] {
            XCTAssertEqual(
                HTTPResponse(redirecting: message("PUT \(target)"), to: node).location, "http://10.0.0.2:8081\(relative)")
        }
    }

    /// It would go to another node, which takes it for damage.
    func test_cursor_withAKeyOverTheLimit_isRefused() {
        XCTAssertNil(fault("GET /kv?cursor=7." + String(repeating: "61", count: Limits.nameBytesMax)))
        XCTAssertEqual(fault("GET /kv?cursor=7." + String(repeating: "61", count: Limits.nameBytesMax + 1)), .badRequest)
    }

    func test_conditions_holdForThePlainFormsToo_andPartsAreRefused() throws {
        let version = Version(epoch: 3, sequence: 41)
        for line in ["POST /set?key=a&value=b", "POST /delete?key=a"] {
            guard case .write(let write) = try key(line, [.ifMatch: "\"3.41\""]).operation else { return XCTFail(line) }
            XCTAssertEqual(write.condition, .version(version))
        }
        XCTAssertEqual(fault("PUT /kv/a", [.contentRange: "bytes 3-5/6"]), .badRequest)
    }

    func test_write_hasWhatTheRequestSays() throws {
        let version = Version(epoch: 3, sequence: 41)
        let set: (String, [HTTPFieldName: String], Write)
        set = ("PUT /kv/a?ttl=0.5", [.ifMatch: "*"], Write(.set([98]), if: .present, for: .milliseconds(500)))
        for (line, fields, write) in [
            set, ("PUT /kv/a", [.ifMatch: "\"3.41\""], Write(.set([98]), if: .version(version), for: .forever)),
            ("PUT /kv/a", [.ifNoneMatch: "*"], Write(.set([98]), if: .absent, for: .forever)),
            ("PUT /kv/a", [.ifMatch: "*"], Write(.set([98]), if: .present, for: .forever)),
            ("PUT /kv/a", [.ifMatch: "\"another\""], Write(.set([98]), if: .version(.zero), for: .forever)),
            ("DELETE /kv/a", [:], Write(.delete, if: .present, for: .forever)),
            ("DELETE /kv/a", [.ifMatch: "W/\"3.41\""], Write(.delete, if: .version(version), for: .forever)),
            ("POST /kv/a?op=incr", [:], Write(.add(1), for: .kept)),
            ("POST /kv/a?op=incr&by=-7&ttl=1", [:], Write(.add(-7), for: .milliseconds(1_000))),
            ("POST /kv/a?op=append", [:], Write(.append([98]), for: .kept)),
            ("GET /set?key=a&value=x%20y", [:], Write(.set(Array("x y".utf8)), for: .forever)),
            ("POST /set?key=a", [:], Write(.set([98]), for: .forever)), ("GET /delete?key=a", [:], Write(.delete, for: .forever)),
        ] { XCTAssertEqual(try key(line, fields, body: "b").operation, .write(write), line) }
        guard case .batch(let writes) = try key("PUT /kv/a?ttl=0.5", body: "b").operation else { return XCTFail() }
        XCTAssertEqual(writes.last?.write, Write(.set([98]), for: .milliseconds(500)))
        for line in [
            "POST /kv/a", "POST /kv/a?op=double", "POST /kv/a?op=incr&by=1.5", "POST /kv/a?op=append&by=1", "PUT /kv/a?ttl=0",
            "PUT /kv/a?ttl=1&ttl=2", "GET /set?key=a",
        ] { XCTAssertEqual(fault(line), .badRequest, line) }
    }

    /// Plays a write against a key that has this version, or is missing.
    private func status(_ line: String, _ fields: [HTTPFieldName: String], stored: Version?) throws -> Int {
        let time = Timestamp(milliseconds: 5)
        var request = try key(line, fields)
        let precondition = HTTPPrecondition(message(line, fields))
        for _ in 0..<2 {
            guard case .write(let write) = request.operation else { break }
            let isMet = [.any, stored == nil ? .absent : .present, stored.map { .version($0) }].contains(write.condition)
            let outcome: Outcome =
                isMet
                ? .written(version: Version(epoch: 9, sequence: 9), timestamp: time)
                : .conflict(stored.map { .entry(Entry(value: [], version: $0, timestamp: time, expiry: nil)) } ?? .nothing)
            guard let next = request.nextAttempt(after: outcome, under: precondition) else {
                return request.response(to: outcome).status.rawValue
            }
            XCTAssertFalse(precondition.needsOneAttempt)
            request = next
        }
        return 0
    }

    func test_preconditions_followRFC9110() throws {
        let (old, stored, both) = (#""1.1""#, #""1.2""#, #""1.1", W/"1.2""#)
        // The statuses of a PUT where the key exists, and where it is missing.
        for (ifMatch, ifNoneMatch, existing, missing) in [
            ("*", nil, 204, 412), (stored, nil, 204, 412), (old, nil, 412, 412), (both, nil, 204, 412),
            (#""1.1", "1.3""#, nil, 412, 412), (#""a,1.2,b""#, nil, 412, 412), (nil, "*", 412, 201), (nil, old, 204, 201),
            (nil, both, 412, 201), ("*", "*", 412, 412), ("*", old, 204, 412), ("*", stored, 412, 412), (both, old, 204, 412),
            (both, stored, 412, 412), (stored, stored, 412, 412),
        ] as [(String?, String?, Int, Int)] {
            let fields = [HTTPFieldName.ifMatch: ifMatch, .ifNoneMatch: ifNoneMatch].compactMapValues { $0 }
            for line in ["PUT /kv/a", "DELETE /kv/a"] {
                XCTAssertEqual(try status(line, fields, stored: Version(epoch: 1, sequence: 2)), existing, "\(line) \(fields)")
            }
            XCTAssertEqual(try status("PUT /kv/a", fields, stored: nil), missing, "\(fields)")
            XCTAssertEqual(try status("POST /kv/a?op=incr", fields, stored: nil), missing == 201 ? 200 : 412, "\(fields)")
            XCTAssertEqual(try status("DELETE /kv/a", fields, stored: nil), 404, "\(fields)")
            XCTAssertEqual(try key("GET /kv/a", fields).response(to: .notFound).status, .notFound, "\(fields)")
        }
    }

    private func answer(_ request: HTTPKeyRequest, _ outcome: Outcome, _ line: String = "GET /") -> String {
        var (output, writer) = (Output(), HTTPResponseWriter())
        let time = Timestamp(milliseconds: 1_795_251_600_123)
        writer.write(request.response(to: outcome), to: HTTPExchange(message(line)), at: time, into: &output)
        return String(decoding: output.whole, as: UTF8.self)
    }

    func test_answer_isWrittenWhole() throws {
        let entry = Entry(
            value: Array("<b>".utf8), version: Version(epoch: 3, sequence: 41), timestamp: Timestamp(milliseconds: 5), expiry: nil
        )
        let head = """
            HTTP/1.1 200 OK\r
            Date: Sat, 21 Nov 2026 09:00:00 GMT\r
            Content-Type: application/octet-stream\r
            Content-Length: 3\r
            ETag: "3.41"\r
            Cache-Control: no-cache\r
            Content-Security-Policy: default-src 'none'; sandbox\r
            X-Content-Type-Options: nosniff\r
            \r\n
            """
        XCTAssertEqual(answer(try key("GET /kv/a"), .found(entry)), head + "<b>")
        XCTAssertEqual(answer(try key("HEAD /kv/a"), .found(entry), "HEAD /"), head)
        let unchanged = answer(try key("GET /kv/a", [.ifNoneMatch: "\"1.1\", W/\"3.41\""]), .found(entry))
        XCTAssertTrue(unchanged.hasPrefix("HTTP/1.1 304 Not Modified\r\n") && unchanged.hasSuffix("nosniff\r\n\r\n"), unchanged)
        XCTAssertFalse(unchanged.contains("Content-Length"))
    }

    func test_outcomes_haveTheirStatus() throws {
        let (get, put, new) = (try key("GET /kv/a"), try key("PUT /kv/a"), try key("PUT /kv/a", [.ifNoneMatch: "*"]))
        let (same, delete, incr) = (
            try key("PUT /kv/a", [.ifMatch: "\"1.1\""]), try key("DELETE /kv/a"), try key("POST /kv/a?op=incr")
        )
        let version = Version(epoch: 1, sequence: 2)
        let entry = Entry(value: [], version: version, timestamp: Timestamp(milliseconds: 5), expiry: nil)
        let written = Outcome.written(version: version, timestamp: Timestamp(milliseconds: 5))
        let (made, replaced) =
            ([.conflict(.nothing), .written()], [.written(number: 3), .written()]) as ([WriteAnswer], [WriteAnswer])
        for (request, outcome, status) in [
            (get, .notFound, 404), (new, written, 201), (same, written, 204),
            (put, .batch(version: version, timestamp: entry.timestamp, made), 201),
            (put, .batch(version: version, timestamp: entry.timestamp, replaced), 204),
            (put, .aborted(at: 1, .refused(.batchTooLarge)), 413), (delete, written, 204),
            (incr, .refused(.notAnInteger), 400),
            (new, .conflict(.entry(entry)), 412), (same, .conflict(.entry(entry)), 412), (same, .conflict(.nothing), 412),
            (delete, .conflict(.nothing), 404), (incr, .refused(.valueTooLong), 413), (put, .busy("much"), 503),
            (put, .full("full"), 503),
            (get, .unavailable("no majority"), 503), (put, .unknown("no majority"), 504),
        ] as [(HTTPKeyRequest, Outcome, Int)] {
            XCTAssertEqual(request.response(to: outcome).status.rawValue, status, "\(outcome)")
        }
        XCTAssertTrue(answer(put, .busy("much")).contains("Retry-After: 1\r\n"))
        let unknown = answer(put, .unknown("no majority"))
        XCTAssertTrue(unknown.hasSuffix("\"outcome\":\"unknown\"}\n"), unknown)
        XCTAssertFalse(unknown.contains("Retry-After"), "to send it again may do it twice")
        XCTAssertTrue(
            answer(incr, .written(version: version, timestamp: .init(milliseconds: 5), number: -3)).hasSuffix("\r\n\r\n-3"))
    }

    func test_keysPage_isReadAsItIsWritten() throws {
        let cursor = HTTPKeysPage.Cursor(slot: 77, after: [0, 0x61, 255])
        let text = String(decoding: HTTPKeysPage.text([Array("a b".utf8), [255]], next: cursor), as: UTF8.self)
        XCTAssertEqual(text, "{\"keys\":[\"a%20b\",\"%FF\"],\"cursor\":\"77.0061ff\"}\n")
        guard case .keys(let page) = try HTTPRequest(message("GET /kv?cursor=77.0061ff&limit=5&prefix=a%20")).kind else {
            return XCTFail()
        }
        XCTAssertEqual(page.cursor, cursor)
        XCTAssertEqual(page.prefix, Array("a ".utf8))
        XCTAssertEqual(page.limit, 5)
        for query in [
            "cursor=", "cursor=a", "cursor=16384", "cursor=-1", "cursor=5.", "cursor=5.6", "cursor=5.+1", "limit=0", "limit=a",
        ] {
            XCTAssertEqual(fault("GET /kv?\(query)"), .badRequest, query)
        }
    }
}
