import TorcClient
import TorcProtocol
import XCTest

@testable import torc

final class HotKeysCommandTests: XCTestCase {
    private func lines(_ json: String) throws -> [String] {
        HotKeysCommand.lines(of: try XCTUnwrap(JSONReader.read(Array(json.utf8))))
    }

    func test_lines_markATruncatedKey_andNameTheNodesThatDidNotAnswer() throws {
        let key = """
            {"database":5,"key":"long","truncated":true,"estimated_requests_per_second":120.5,"estimated_writes_per_second":3.0}
            """
        XCTAssertEqual(
            try lines(#"{"keys":[\#(key)],"missing_nodes":["n3"]}"#),
            ["KEY    DATABASE  REQUESTS/S  WRITES/S", "long…         5       120.5       3.0", "no answer from n3"])
        XCTAssertEqual(try lines(#"{"keys":[],"missing_nodes":[]}"#), ["the sample has no key"])
    }
}
