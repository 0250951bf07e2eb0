import TorcCrypto
import XCTest

final class PacketSealTests: XCTestCase {
    private let secret = RingSecret.random()
    private var sender = PacketSeal(ownAddress: "a:1")
    private var receiver = PacketSeal(ownAddress: "b:1")

    private func sealed(_ byte: UInt8) -> [UInt8] { sender.seal([byte], to: "b:1", with: secret) }
    private func open(_ packet: [UInt8]) -> PacketSeal.Verdict { receiver.open(packet, with: Keyring(secret)) }

    private func introduce(by packet: [UInt8]) {
        guard case .reply(let introduction) = open(packet),
            case .resend(let again, to: "b:1") = sender.open(introduction, with: Keyring(secret))
        else { return XCTFail("no introduction") }
        XCTAssertEqual(open(again), .deliver([0]))
        XCTAssertEqual(sender.open(introduction, with: Keyring(secret)), .stale)
    }

    override func setUp() { introduce(by: sealed(0)) }

    func test_packets_outOfOrder_areDeliveredOnceWithinTheWindow() {
        let packets = (0..<100).map(sealed)
        for index in (0..<100).reversed() {
            XCTAssertEqual(open(packets[index]), index >= 36 ? .deliver([UInt8(index)]) : .stale)
        }
        for packet in packets { XCTAssertEqual(open(packet), .stale) }
    }

    func test_aPacket_changedOrCutAnywhere_isForeign() {
        let packet = sealed(1)
        for index in packet.indices {
            var changed = packet
            changed[index] ^= 1
            XCTAssertEqual(open(changed), .foreign)
            XCTAssertEqual(open(Array(packet[..<index])), .foreign)
        }
        XCTAssertEqual(open(packet), .deliver([1]))
    }

    func test_aPacket_opensOnlyAtItsNodeAndWithItsSecret() {
        var third = PacketSeal(ownAddress: "c:1")
        XCTAssertEqual(third.open(sealed(1), with: Keyring(secret)), .foreign)
        XCTAssertEqual(receiver.open(sealed(1), with: Keyring(.random(), .plain)), .foreign)
        XCTAssertEqual(receiver.open(sealed(1), with: Keyring(.random(), secret)), .deliver([1]))
    }

    func test_afterARestart_oldPacketsAndWithheldIntroductionsDoNothing() {
        let old = sealed(1)
        receiver = PacketSeal(ownAddress: "b:1")
        guard case .reply(let withheld) = open(old) else { return XCTFail("delivered to another start") }
        receiver = PacketSeal(ownAddress: "b:1")
        introduce(by: sealed(0))
        XCTAssertEqual(sender.open(withheld, with: Keyring(secret)), .stale)
        XCTAssertEqual(open(sealed(2)), .deliver([2]))
    }
}
