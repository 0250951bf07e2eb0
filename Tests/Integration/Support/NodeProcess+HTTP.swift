import XCTest

extension NodeProcess {
    var address: String { "127.0.0.1:\(port)" }

    /// - Returns: the body of the answer.
    @discardableResult
    func http(_ request: String, _ body: [UInt8] = [], status: Int = 200, file: StaticString = #filePath, line: UInt = #line)
        throws -> [UInt8]
    {
        let client = try LineClient(port: port)
        try client.send("\(request) HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\nContent-Length: \(body.count)\r\n\r\n")
        try client.send(body)
        var answer: [UInt8] = []
        while let more = try client.receiveBytes() { answer += more }
        XCTAssertTrue(
            answer.starts(with: "HTTP/1.1 \(status)".utf8), String(decoding: answer.prefix(600), as: UTF8.self), file: file,
            line: line)
        return Array(answer[try XCTUnwrap(answer.firstRange(of: Array("\r\n\r\n".utf8))).upperBound...])
    }

    /// `POST /command`.
    @discardableResult
    func command(_ words: [String], in database: Int = 0, status: Int = 200) throws -> String {
        let body = Array(try JSONSerialization.data(withJSONObject: words))
        return String(decoding: try http("POST /command?database=\(database)", body, status: status).dropLast(), as: UTF8.self)
    }
}
