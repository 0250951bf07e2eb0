import XCTest

@testable import TorcBase
@testable import TorcModel
@testable import TorcWire

final class HandshakeTests: XCTestCase {
    private let member = Member(node: NodeID("server1")!, disk: DiskID(rawValue: 9))

    private func bytes(_ value: some WireFormat) -> [UInt8] {
        var writer = ByteWriter()
        writer.write(value)
        return writer.bytes
    }

    func test_hello_throughItsForm_isTheSame() throws {
        let record = RingRecord(
            member: member, address: NodeAddress(host: "h", port: 8), zone: "", weight: 1, incarnation: 3, status: .active)
        for purpose in [Hello.Purpose.link, .found, .look] {
            let hello = Hello(
                isGateway: purpose == .link, ring: RingID(rawValue: 7), replicas: 3, record: record, dialled: nil,
                start: NodeStart(life: 5, takesPart: true), settings: 4, purpose: purpose, layout: .single)
            var reader = ByteReader(bytes(hello))
            XCTAssertNil(OtherProtocol(ofHello: reader))
            XCTAssertEqual(try reader.read() as Hello, hello)
            XCTAssertTrue(reader.isAtEnd)
        }
    }

    func test_refusal_withOrWithoutRespondent_beginsAlike() throws {
        let plain = Welcome.refused(reason: "no", isFinal: false)
        let told = Welcome.refused(
            reason: "no", isFinal: false, respondent: Respondent(member: member, stand: .promised, circle: [member.node]))
        for welcome in [plain, told] {
            XCTAssertTrue(bytes(welcome).starts(with: [2, 2, 0, 0, 0] + Array("no".utf8) + [0]), "\(bytes(welcome))")
            var reader = ByteReader(bytes(welcome))
            XCTAssertEqual(try reader.read() as Welcome, welcome)
        }
    }

    func test_helloOfAnotherProtocol_getsARefusalThatNamesBoth_andIsNotFinal() throws {
        for (hello, version): ([UInt8], UInt16) in [([7, 0], 7), ([7, 0x80, 1], 7), ([200, 0, 1, 2], 200)] {
            let other = try XCTUnwrap(OtherProtocol(ofHello: ByteReader(hello)))
            guard case .refused(let reason, false, nil) = other.refusal else { return XCTFail("\(other.refusal)") }
            XCTAssertTrue(reason.contains("yours version \(version): upgrade all nodes"), reason)
            XCTAssertEqual(OtherProtocol(ofRefusal: reason)?.version, Hello.protocolVersion)
        }
        XCTAssertNil(OtherProtocol(ofRefusal: "this node is in no ring yet"))
    }
}
