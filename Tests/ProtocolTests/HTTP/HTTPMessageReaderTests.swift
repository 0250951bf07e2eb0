import TorcTestRandom
import XCTest

@testable import TorcBase
@testable import TorcProtocol

final class HTTPMessageReaderTests: XCTestCase {
    private struct Reading: Equatable {
        var messages: [HTTPMessage] = []
        var continues = 0
        var fault: HTTPStatus?
    }

    private func read(_ text: String, pieces size: Int = .max, bodyMax: Int = Limits.valueBytesMax) -> Reading {
        let bytes = Array(text.utf8)
        return read(stride(from: 0, to: bytes.count, by: min(size, bytes.count)).map { bytes[$0...].prefix(size) }, bodyMax)
    }

    /// The readings of `text` byte by byte, and cut in two at every position.
    private func readings(_ text: String) -> [Reading] {
        let bytes = Array(text.utf8)
        return [read(text, pieces: 1)] + bytes.indices.map { read([bytes[..<$0], bytes[$0...]], Limits.valueBytesMax) }
    }

    private func assertRefused(_ text: String, line: UInt = #line) {
        // The second request must not be carried out either.
        let wrong = readings(text + "GET /next HTTP/1.1\r\n\r\n").first { $0 != Reading(fault: .badRequest) }
        XCTAssertNil(wrong, text.debugDescription, line: line)
    }

    private func read(_ pieces: [ArraySlice<UInt8>], _ bodyMax: Int) -> Reading {
        let reader = HTTPMessageReader(bodyBytesMax: bodyMax)
        var reading = Reading()
        for piece in pieces where reading.fault == nil {
            piece.withUnsafeBytes { reader.append($0) }
            do throws(HTTPFault) {
                loop: while true {
                    switch try reader.next() {
                    case .message(let message): reading.messages.append(message)
                    case .awaitsContinue: reading.continues += 1
                    case .needsBytes: break loop
                    }
                }
            } catch {
                XCTAssertTrue(error.closes)
                reading.fault = error.status
            }
        }
        return reading
    }

    /// The law: wherever it is cut, it is the same requests.
    func test_requests_areTheSame_whereverTheyAreCut() {
        let text =
            "\r\nPUT /kv/a?ttl=5 HTTP/1.1\r\nHost: a\r\nX-Other: b\r\nContent-Length: 4\r\n\r\nb\r\n\0"
            + "POST /kv/b HTTP/1.1\r\nHOST:  c \r\nIf-Match: \"1.2\"\r\nTransfer-Encoding: chunked\r\n\r\n3;x=y\r\nabc\r\n2\r\nde\r\n0\r\nHost: d\r\n\r\n"
            + "GET / HTTP/1.1\r\nHost: e\r\nIf-None-Match: a\r\nif-none-match: b\r\nConnection: Upgrade\r\nUpgrade: h2c\r\n\r\n"
            + "GET /old HTTP/1.0\r\n\r\n"
        let whole = read(text)
        XCTAssertNil(whole.fault)
        XCTAssertEqual(whole.messages.map(\.method), ["PUT", "POST", "GET", "GET"])
        XCTAssertEqual(whole.messages.map(\.body), [Array("b\r\n\0".utf8), Array("abcde".utf8), [], []])
        XCTAssertEqual(whole.messages.map { $0[.host] }, ["a", "c", "e", nil])
        XCTAssertEqual(whole.messages[1][.ifMatch], "\"1.2\"")
        XCTAssertEqual(whole.messages[2][.ifNoneMatch], "a, b")
        XCTAssertEqual(whole.messages.map(\.keepsAlive), [true, true, true, false])
        for pieces in 1...40 { XCTAssertEqual(read(text, pieces: pieces), whole, "\(pieces)") }
        XCTAssertNil(readings(text).first { $0 != whole })
    }

    /// The law: what is taken since it is like the one before is what would have been read.
    func test_requestsLikeTheOneBefore_areWhatWouldHaveBeenRead() throws {
        let targets = [
            "/kv/a", "/kv/a-b", "/kv/c_d", "/kv/key:1", "/kv/key:2", "/kv/a%20b", "/kv/..", "/kv/a.b", "/kv/a?ttl=1", "/kv/a/b",
            "/kv/", "/get?key=a",
        ]
        let rests = ["Host: a\r\n\r\n", "Host: a\r\nReferer: b\r\n\r\n", "Host: a\r\nContent-Length: 2\r\n\r\nab", "\r\n"]
        var taken = 0
        for _ in 0..<200 {
            let requests = (0..<30).map { _ in
                "\(["GET", "GET", "GET", "PUT"].randomElement(using: &testRandom)!) \(targets.randomElement(using: &testRandom)!) HTTP/1.1\r\n\(rests.randomElement(using: &testRandom)!)"
            }
            let reader = HTTPMessageReader()
            var (found, rest) = ([String](), Array(requests.joined().utf8)[...])
            while !rest.isEmpty {
                let piece = rest.prefix(.random(in: 1...400, using: &testRandom))
                Array(piece).withUnsafeBytes { reader.append($0) }
                rest = rest.dropFirst(piece.count)
                reading: while true {
                    if Bool.random(using: &testRandom), reader.nextOfForm({ _ in false }) { XCTFail("it was not wanted") }
                    let isTaken = reader.nextOfForm {
                        found.append("GET /kv/" + String(decoding: $0, as: UTF8.self))
                        return true
                    }
                    taken += isTaken ? 1 : 0
                    guard !isTaken else { continue }
                    guard case .message(let message) = try reader.next() else { break reading }
                    found.append("\(message.method) \(String(decoding: message.target, as: UTF8.self))")
                    if message.method == "GET", message.body.isEmpty { reader.rememberForm() }
                }
            }
            XCTAssertEqual(found, requests.map { $0.components(separatedBy: " HTTP/").first })
        }
        XCTAssertGreaterThan(taken, 20)
    }

    private let chunkedHead = "POST /a HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\n"

    /// A proxy that reads these differently would take a part of a body for a request.
    func test_ambiguousHeaders_areRefused_whereverTheyAreCut() {
        for fields in [
            "Content-Length: 3\r\nTransfer-Encoding: chunked", "Transfer-Encoding: chunked\r\nContent-Length: 3",
            "Content-Length: 3\r\nContent-Length: 4", "Content-Length: 3\r\nContent-Length: 3", "Content-Length: 3, 3",
            "Content-Length: -1", "Content-Length: +3", "Content-Length: 0x3", "Content-Length:", "Content-Length: 3 4",
            "Content-Length : 3", "Content-Length:\r\n 3", "Content-Length: 1\r\n\t3", " Content-Length: 3",
            "Transfer-Encoding: gzip", "Transfer-Encoding: chunked, gzip", "Transfer-Encoding: gzip, chunked",
            "Transfer-Encoding: identity", "Transfer-Encoding: chunked, chunked", "Transfer-Encoding: ,chunked",
            "Transfer-Encoding: \"chunked\"", "Transfer-Encoding: chunked;a=b", "Transfer-Encoding:",
            "Transfer-Encoding: \u{B}chunked", "Transfer-Encoding: chun\u{212A}ed", "Transfer-Encoding\t: chunked",
            "Transfer-Encoding: gzip\r\nTransfer-Encoding: chunked", "Transfer-Encoding: chunked\r\nTransfer-Encoding: chunked",
            "Transfer-Encoding:\r\n chunked", "Transfer-Encoding: chunked\r\n\t, gzip", "A: b\r\n Transfer-Encoding: chunked",
            "A: b\nTransfer-Encoding: chunked", "A: b\rTransfer-Encoding: chunked", "A:\rxTransfer-Encoding: chunked",
            "Transfer-Encoding: chunked\r\n\n", "Content-Length: 3\r\n\n", "A: b\0", "A", ": b", "A\u{A0}: b",
            "Host: a\r\nHost: b", "Host : a",
        ] { assertRefused("POST /kv/a HTTP/1.1\r\n\(fields)\r\n\r\n3\r\nabc\r\n0\r\n\r\n") }
        assertRefused("POST /a HTTP/1.0\r\nConnection: keep-alive\r\nTransfer-Encoding: chunked\r\n\r\n0\r\n\r\n")
    }

    func test_ambiguousChunks_areRefused_whereverTheyAreCut() {
        for ending in ["XY", "\n", "\r", "\rX", "X\n", "\n\r", "d\r\n", ""] {
            assertRefused(chunkedHead + "3\r\nabc\(ending)0\r\n\r\n")
        }
        for size in [
            "3;a\nb\r\n", "3;a\n", "3;\nb\r\n", "3;a=\"\n\"\r\n", "3;a\rb\r\n", "3;a=\"b\r\n", "3;a=\"b\\\"\r\n",
            "3;a=\"b\"c\r\n",
            "3;\r\n", "3;a=\r\n", "3;a b\r\n", "3;a\0\r\n", "3\n", "3\rX", "3 \r\n", " 3\r\n", "3 4\r\n", "0x3\r\n", "+3\r\n",
            "-3\r\n", "x\r\n", "\r\n", "\r\n3\r\n", "10000000000000003\r\n", "ffffffffffffffff\r\n",
        ] { assertRefused(chunkedHead + "\(size)abc\r\n0\r\n\r\n") }
        for trailers in ["\n", "\rX", "A: b\n\r\n", "A: b\r\n\n", "A: b\r\n c\r\n\r\n", "Content-Length: 3\r\n\r\n", ""] {
            assertRefused(chunkedHead + "0\r\n" + trailers)
        }
    }

    func test_malformedRequestLines_areRefused_whereverTheyAreCut() {
        for line in [
            "GET /a", "GET /a HTTP/2.0", "GET /a http/1.1", "GET /a HTTP/1.10", "GET  /a HTTP/1.1", "GET /a HTTP/1.1 ",
            " GET /a HTTP/1.1", "GET /a b HTTP/1.1", "GET\t/a HTTP/1.1", "GET /a\rb HTTP/1.1", "GET /a\tb HTTP/1.1",
            "GET a HTTP/1.1", "get /a HTTP/1.1", "WONDER /a HTTP/1.1",
        ] { assertRefused(line + "\r\n\r\n") }
    }

    func test_unusualButUnambiguousRequests_areRead_whereverTheyAreCut() {
        for (text, body, keepsAlive) in [
            ("PUT /a HTTP/1.1\r\ntransfer-encoding:\tChunked \r\n\r\n00A\r\n0123456789\r\n000\r\n\r\n", "0123456789", true),
            (chunkedHead + "1;a;b=c ; d = \"e\\\";\"\r\n\n\r\n0;f\r\nG: h\r\n\r\n", "\n", true),
            ("PUT /é HTTP/1.1\r\nA:\r\nB: é\r\nContent-Length: 002\r\nConnection: TE, Close\r\n\r\nab", "ab", false),
            ("GET http://a/b HTTP/1.0\r\nConnection: Keep-Alive\r\n\r\n", "", true),
            ("PUT /a HTTP/1.1\nContent-Length: 2\n\nab", "ab", true), ("GET /a HTTP/1.1\r\nHost: a\r\n\n", "", false),
        ] {
            let whole = read(text)
            XCTAssertEqual(whole.messages.map(\.body), [Array(body.utf8)], text)
            XCTAssertEqual(whole.messages.map(\.keepsAlive), [keepsAlive], text)
            XCTAssertNil(readings(text).first { $0 != whole }, text)
        }
    }

    func test_chunkExtensionsAndTrailers_areBounded_chunksAreNot() {
        let many = read(chunkedHead + String(repeating: "1\r\na\r\n", count: 20_000) + "0\r\n\r\n")
        XCTAssertEqual(many.messages.first?.body.count, 20_000)
        let long = String(repeating: "a", count: 1_000)
        for rest in [
            "1;" + String(repeating: long, count: 400), String(repeating: "1;\(long)\r\na\r\n", count: 400),
            "0\r\n" + String(repeating: "a: \(long)\r\n", count: 400),
        ] { XCTAssertEqual(read(chunkedHead + rest, pieces: 700).fault, .headTooLarge) }
    }

    func test_whatIsTooLarge_isRefusedAtItsBound_notKept() {
        let long = String(repeating: "a", count: HTTPMessageReader.headBytesMax)
        XCTAssertEqual(read("GET /\(long)").fault, .uriTooLong)
        XCTAssertEqual(read("GET / HTTP/1.1\r\na: \(long)").fault, .headTooLarge)
        XCTAssertEqual(read("GET / HTTP/1.1\r\n" + String(repeating: "a: b\r\n", count: 70_000)).fault, .headTooLarge)
        XCTAssertEqual(read("PUT / HTTP/1.1\r\nContent-Length: 18446744073709551619\r\n\r\nabc").fault, .contentTooLarge)
        // As soon as it is announced.
        XCTAssertEqual(read("PUT / HTTP/1.1\r\nContent-Length: 11\r\n\r\n", bodyMax: 10).fault, .contentTooLarge)
        let chunks = "PUT / HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\n6\r\nabcdef\r\n"
        XCTAssertEqual(read(chunks + "4\r\nabcd\r\n0\r\n\r\n", bodyMax: 10).messages.first?.body.count, 10)
        XCTAssertEqual(read(chunks + "5\r\nabcde", bodyMax: 10).fault, .contentTooLarge)
    }

    func test_field_repeatedThroughoutTheLongestHead_isJoined() {
        let reading = read("GET / HTTP/1.1\r\n" + String(repeating: "accept:a\r\n", count: 39_000) + "\r\n")
        XCTAssertEqual(reading.messages.first?[.accept]?.utf8.count, 3 * 39_000 - 2)
    }

    func test_expect_isHeardOnce_andNotWhereTheBodyCameAtOnce() {
        let head = "PUT /a HTTP/1.1\r\nExpect: 100-Continue\r\nContent-Length: 2\r\n\r\n"
        XCTAssertEqual(read(head).continues, 1)
        XCTAssertEqual(read(head + "ab").continues, 0)
        let inPieces = read(head + "ab" + head + "cd", pieces: head.utf8.count)
        XCTAssertEqual(inPieces.messages.map(\.body), [Array("ab".utf8), Array("cd".utf8)])
        for body in ["", "ab"] {
            let reading = read("PUT /a HTTP/1.1\r\nExpect: wonders\r\nContent-Length: 2\r\n\r\n" + body)
            XCTAssertEqual(reading, Reading(fault: .expectationFailed))
        }
    }

    func test_behindTheLastRequest_nothingIsRead() {
        let reading = read("GET /a HTTP/1.1\r\nConnection: close\r\n\r\nGET /b HTTP/1.1\r\n\r\n")
        XCTAssertEqual(reading.messages.count, 1)
        XCTAssertNil(reading.fault)
    }
}
