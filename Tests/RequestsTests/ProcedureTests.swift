import TorcBase
import TorcModel
import TorcRequests
import XCTest

final class ProcedureTests: XCTestCase {
    private let command = RESPCommand([[1], [], [2, 3]])

    func test_procedure_onTheWire_comesBackWholeOrNotAtAll() throws {
        var procedure = Procedure([command, command], in: Database(number: 7), .three, isWrite: true)
        procedure.rights = [5]
        procedure.scripts = [nil, Script(sha: Array(repeating: 0x30, count: 40), text: [4], isReadOnly: true)]
        procedure.expectations = [KeyedWrite(key: [5], write: Write(.read, if: .absent, for: .kept))]
        var writer = ByteWriter()
        writer.write(procedure)
        var reader = ByteReader(writer.bytes)
        XCTAssertEqual(try Procedure(from: &reader), procedure)
        for count in writer.bytes.indices {
            var cut = ByteReader(Array(writer.bytes[..<count]))
            XCTAssertThrowsError(try Procedure(from: &cut))
        }
    }

    func test_command_fromTheWire_keepsLargeWordsApart_withTheirDigests() throws {
        let large = [UInt8](repeating: 7, count: Limits.largeValueBytes)
        let sent = RESPCommand([[1], large, [], Array(large.dropLast()), large + [8], [2]])
        var writer = ByteWriter()
        writer.write(sent)
        var reader = ByteReader(writer.bytes + [9])
        let received = try RESPCommand(from: &reader)
        XCTAssertTrue(received == sent)
        XCTAssertEqual(reader.readRest(), [9])
        XCTAssertEqual(
            (0..<6).map(received.digest), [nil, ContentDigest(of: large), nil, nil, ContentDigest(of: large + [8]), nil])
        var output = Output()
        ByteWriter.append(to: &output) { $0.write(received) }
        XCTAssertTrue(output.hasShared && output.whole == writer.bytes)
    }

    private func alternating(calls: Int) -> Procedure {
        let scripts = [1, 2].map {
            Script(sha: Array(repeating: $0, count: 40), text: Array(repeating: $0, count: 23_000), isReadOnly: false)
        }
        var procedure = Procedure(Array(repeating: command, count: calls), in: .zero, .two, isWrite: true)
        procedure.scripts = (0..<calls).map { (call: Int) -> Script? in call % 7 == 3 ? nil : scripts[call % 2] }
        return procedure
    }

    /// The size of its frame, after a check that it decodes.
    private func frameSize(_ procedure: Procedure) throws -> Int {
        var writer = ByteWriter()
        writer.write(procedure)
        var reader = ByteReader(writer.bytes)
        XCTAssertEqual(try Procedure(from: &reader), procedure)
        XCTAssertLessThanOrEqual(writer.count, procedure.size)
        return writer.count
    }

    func test_scripts_thatAlternate_travelOnce() throws {
        XCTAssertLessThan(try frameSize(alternating(calls: 1_000)), 100_000)
    }

    func test_reply_givesPublicationsBeforeTheReplyOfTheirCommand() {
        var reply = ProcedureReply()
        [UInt8]([7]).withUnsafeBytes { reply.append(reply: $0) }
        reply.append(publication: command)
        [UInt8]([8, 9]).withUnsafeBytes { reply.append(reply: $0) }
        var cut = ProcedureReply(Array(reply.bytes.prefix(5)))
        var published: [RESPCommand] = []
        XCTAssertEqual(reply.next { published.append($0) }, [7])
        XCTAssertEqual(published, [])
        XCTAssertEqual(reply.next { published.append($0) }, [8, 9])
        XCTAssertEqual(published, [command])
        XCTAssertNil(reply.next { _ in })
        XCTAssertNil(cut.next { _ in })
    }
}
