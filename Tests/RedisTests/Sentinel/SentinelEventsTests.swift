import TorcModel
import TorcProtocol
import TorcRequests
import XCTest

@testable import TorcRedis

final class SentinelEventsTests: XCTestCase {
    private var events = SentinelEvents()

    private func see(_ port: UInt16?, isDown: Bool = false) -> [String] {
        let masters = port.map { port in
            let instance = SentinelView.Instance(id: "x", address: NodeAddress(host: "h", port: port), isDown: isDown)
            return [SentinelView.Master(name: "m", instance, epoch: 1, quorum: 2, reachable: 2)]
        }
        return events.follow(masters ?? []).map { "\($0.channel) \($0.message)" }
    }

    func test_masterThatFails_isDownOnce_andThenReplaced() {
        XCTAssertEqual(see(1) + see(1), [])
        XCTAssertEqual(see(1, isDown: true), ["+sdown master m h 1", "+odown master m h 1 #quorum 2/2"])
        XCTAssertEqual(see(1, isDown: true), [])
        XCTAssertEqual(see(2), ["+switch-master m h 1 h 2"])
    }

    func test_masterThatComesBack_isNoSwitch() {
        _ = see(1) + see(1, isDown: true)
        XCTAssertEqual(see(1), ["-sdown master m h 1", "-odown master m h 1"])
    }

    func test_changeWhileNoMasterWasNamed_isToldAfterwards_withAllThreeEvents() {
        XCTAssertEqual(see(1) + see(nil), [])
        XCTAssertEqual(see(2), ["+sdown master m h 1", "+odown master m h 1 #quorum 2/2", "+switch-master m h 1 h 2"])
    }

    func test_whileTheLeaderIsDown_clientsAreSentToItsSuccessor() throws {
        func instance(_ port: UInt16, isDown: Bool) -> SentinelView.Instance {
            SentinelView.Instance(id: "x", address: NodeAddress(host: "h", port: port), isDown: isDown)
        }
        var view = SentinelView(id: "x", port: 9, names: [.standard], downAfterMilliseconds: 1_000)
        view.masters = [SentinelView.Master(name: "mymaster", instance(1, isDown: true), epoch: 1, quorum: 2, reachable: 2)]
        view.masters[0].successor = instance(2, isDown: false)
        var writer = RESPWriter(.two)
        _ = try view.answer(RESPCommand(["sentinel", "get-master-addr-by-name", "mymaster"].map { Array($0.utf8) }), &writer)
        XCTAssertEqual(String(decoding: writer.output.whole, as: UTF8.self), "*2\r\n$1\r\nh\r\n$1\r\n2\r\n")
    }

    func test_names_areReadAsTheyAreWritten_orRefused() {
        for text in ["mymaster", "jobs=1", "a.b-c_d=255"] { XCTAssertEqual(SentinelName(text)?.description, text) }
        for text in ["", "=1", "a=", "a=256", "a=-1", "a b", "a,b", "a=1=2", "é"] { XCTAssertNil(SentinelName(text), text) }
        for database in Database.others { XCTAssertEqual(SentinelName(name: "m", database: database).slot, database.slot) }
    }
}
