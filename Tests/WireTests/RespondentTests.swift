import XCTest

@testable import TorcBase
@testable import TorcModel
@testable import TorcWire

final class RespondentTests: XCTestCase {
    private func bytes(_ value: some WireFormat) -> [UInt8] {
        var writer = ByteWriter()
        writer.write(value)
        return writer.bytes
    }

    private func member(_ name: String) throws -> Member { Member(node: try XCTUnwrap(NodeID(name)), disk: DiskID(rawValue: 7)) }

    private func hello(_ purpose: Hello.Purpose) throws -> Hello {
        let record = RingRecord(
            member: try member("a"), address: NodeAddress(host: "h", port: 1), zone: "", weight: 1, incarnation: 1,
            status: .joining)
        return Hello(ring: nil, replicas: 3, record: record, dialled: nil, purpose: purpose)
    }

    func test_hello_ofEachPurpose_isReadBack() throws {
        for purpose in [Hello.Purpose.link, .found, .look] {
            var reader = ByteReader(bytes(try hello(purpose)))
            XCTAssertEqual(try reader.read() as Hello, try hello(purpose))
        }
    }

    func test_refusal_respondentStandsBehindTheFormOfBefore() throws {
        let plain = bytes(Welcome.refused(reason: "no", isFinal: false))
        let respondent = Respondent(
            member: try member("a"), stand: .promised, circle: [try member("a").node, try member("b").node])
        let told = Welcome.refused(reason: "no", isFinal: false, respondent: respondent)
        XCTAssertEqual(Array(bytes(told).prefix(plain.count)), plain)
        var reader = ByteReader(bytes(told))
        XCTAssertEqual(try reader.read() as Welcome, told)
    }
}
