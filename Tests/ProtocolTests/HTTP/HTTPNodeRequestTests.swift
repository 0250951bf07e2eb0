import TorcAdmin
import XCTest

@testable import TorcModel
@testable import TorcProtocol

final class HTTPNodeRequestTests: XCTestCase {
    private func ask(_ line: String) throws -> HTTPNodeRequest? {
        let words = line.split(separator: " ")
        var message = HTTPMessage()
        message.method = String(words[0])
        message.target = Array(words[1].utf8)
        let request = try HTTPRequest(message)
        guard case .node(let asked) = request.kind else { return nil }
        XCTAssertEqual(request.isChange, message.method == "POST")
        return asked
    }

    func test_paths_haveTheirMeaning() throws {
        let (node, other) = (try XCTUnwrap(NodeID("n1")), try XCTUnwrap(NodeID("n2")))
        let slot = try XCTUnwrap(Slot(12))
        let (pin, unpin) = (
            SettingsChange.pin(.init(slot: slot, nodes: [node, other])), SettingsChange.pin(.init(slot: slot, nodes: []))
        )
        for (line, request) in [
            ("GET /livez", .life), ("HEAD /healthz", .health), ("GET /cluster", .status), ("GET /metrics", .metrics),
            ("GET /cluster/ring", .ring), ("GET /cluster/explain?key=a%20b", .explain(Array("a b".utf8))),
            ("POST /cluster/leave?id=n1", .admin(try .read("LEAVE n1"))), ("GET /cluster/leave?id=n1", .admin(.departure(node))),
            ("GET /cluster/hot-keys", .insight(.hotKeys)), ("GET /cluster/timeline/hour", .insight(.hour)),
            ("GET /cluster/history", .admin(try .read("HISTORY"))),
            ("GET /cluster/history?after=-1", .admin(try .read("QUERY -1"))),
            ("GET /cluster/settings", .admin(.settings(.all))), ("POST /cluster/move?slot=12&copies=n1,n2", .admin(.change(pin))),
            ("POST /cluster/move?slot=12", .admin(.change(unpin))),
            ("POST /cluster/replicas?copies=5", .admin(.change(.replicas(5)))),
            ("POST /cluster/replicas?copies=5&when-possible=1", .admin(.change(.replicas(5, whenPossible: true)))),
            ("GET /cluster/plan?slot=12&copies=n1,n2", .admin(.plan(.settings(pin)))),
            ("GET /cluster/plan?slot=12", .admin(.plan(.settings(unpin)))),
            ("GET /cluster/plan?replicas=5", .admin(.plan(.settings(.replicas(5))))),
            ("GET /cluster/plan?when-possible=1&replicas=5", .admin(.plan(.settings(.replicas(5, whenPossible: true))))),
            ("POST /cluster/forget?id=n1", .admin(try .read("FORGET n1"))),
            ("POST /cluster/leave?id=n1&cancel=1", .admin(try .read("LEAVE n1 -cancel"))), ("POST /purge", .admin(.purge)),
            ("GET /cluster/plan", .admin(.plan(.none))), ("GET /cluster/plan?leave=n1", .admin(.plan(.leave(node)))),
            ("GET /cluster/plan?zone=a+b&join=n1&weight=3", .admin(.plan(.join(node, weight: 3, zone: "a b")))),
            ("POST /cluster/forget?id=n1&even-if-alive=1", .admin(try .read("FORGET n1 -even-if-alive"))),
            ("GET /cluster/slots/7", .slots(HTTPSlotsRequest(slots: 7...7))),
            ("GET /cluster/slots/0-16383", .slots(HTTPSlotsRequest(slots: 0...16_383))),
            ("GET /cluster/slots/7?after=a%26b", .slots(HTTPSlotsRequest(slots: 7...7, after: Array("a&b".utf8)))),
            ("POST /cluster/repair", .admin(try .read("REPAIR"))),
            ("POST /cluster/repair?accept=loss", .admin(try .read("REPAIR -accept-loss"))),
            ("POST /cluster/repair?take=n1", .admin(try .read("REPAIR -take n1"))),
        ] as [(String, HTTPNodeRequest)] { XCTAssertEqual(try ask(line), request, line) }
    }

    func test_slots_areAskedForAsTheyAreRead() throws {
        let version = Version(epoch: 1, sequence: 2)
        for request in [
            HTTPSlotsRequest(slots: 9...9), HTTPSlotsRequest(slots: 9...9, after: Array(0...255)),
            HTTPSlotsRequest(slots: 9...9, after: [1], known: [version]),
            HTTPSlotsRequest(slots: 9...11, known: [version, .zero, version]),
        ] { XCTAssertEqual(try ask("GET \(request.target)"), .slots(request)) }
    }

    /// An operator's command is made of words: nothing that a client writes may become another one.
    func test_whatIsNoNode_orChangesByGET_isRefused() {
        for line in [
            "POST /cluster/forget", "POST /cluster/forget?id=a%20-even-if-alive", "POST /cluster/leave?id=",
            "GET /cluster/leave", "GET /cluster/leave?id=n1&cancel=1", "PUT /cluster/leave?id=n1",
            "POST /cluster/repair?accept=all", "POST /cluster/repair?accept=loss&take=n1", "POST /cluster",
            "GET /cluster/explain",
            "GET /cluster/plan?join=n1&leave=n2", "GET /cluster/plan?leave=n1&weight=2", "GET /cluster/plan?zone=a",
            "GET /cluster/slots/", "GET /cluster/slots/7-6", "GET /cluster/slots/16384", "GET /cluster/slots/1-2-3",
            "GET /cluster/slots/1-2?after=a", "GET /cluster/slots/1?since=1.1",
            "GET /cluster/slots/1-2?known=1.1", "GET /cluster/slots/1?known=x",
            "GET /cluster/entries", "POST /cluster/entries",
            "POST /cluster/slots/1",
            "GET /cluster/replicas?copies=5", "POST /cluster/replicas", "POST /cluster/replicas?copies=8",
            "GET /cluster/move?slot=1&copies=a", "POST /cluster/move?copies=a", "POST /cluster/move?slot=1&copies=a%20b",
            "POST /cluster/move?slot=1&copies=a,a", "POST /cluster/settings", "GET /cluster/plan?slot=1&replicas=2",
            "GET /cluster/plan?copies=a", "GET /cluster/plan?replicas=2&copies=a", "GET /cluster/plan?leave=n1&when-possible=1",
            "GET /cluster/else", "GET /metrics?a=b",
        ] { XCTAssertThrowsError(try ask(line), line) }
    }
}
