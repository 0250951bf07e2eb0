import TorcModel
import TorcRequests
import XCTest

@testable import TorcProtocol

/// Requests to a ring that has database 0 in one slot.
final class JSONLayoutTests: XCTestCase {
    private let key: [UInt8] = Array("a".utf8)

    private func read(seen: SeenVersions) throws -> JSONRequest {
        var line: [UInt8] = []
        try JSONRequest(kind: .operation(.get), key: key, consistency: .one, seen: seen).write(to: &line)
        var parser = JSONRequestParser()
        parser.layout = .single
        return try parser.parse(Array(line.dropLast()))
    }

    func test_seenUnderTheHashSlot_isTheFloorOfTheRead() throws {
        let version = Version(epoch: 1, sequence: 7)
        var seen = SeenVersions()
        seen.see(version, in: Slot(key: key))
        let request: JSONRequest = try read(seen: seen)
        XCTAssertEqual(request.database, .zeroInOneSlot)
        XCTAssertEqual(request.seenInSlot?.floor(of: request.slot), version)
    }

    func test_answer_saysWhatWasSeenUnderBothSlots() throws {
        let (request, version) = (try read(seen: SeenVersions()), Version(epoch: 1, sequence: 9))
        var line: [UInt8] = []
        JSONResponseWriter.write(.answer(.entriesAt([nil], version)), to: request, node: try XCTUnwrap(NodeID("n")), into: &line)
        let seen: SeenVersions? = try JSONResponseParser().parse(Array(line.dropLast())).seen.flatMap { SeenVersions(text: $0) }
        XCTAssertEqual([request.slot, Slot(key: key)].map { seen?.floor(of: $0) }, [version, version])
    }
}
