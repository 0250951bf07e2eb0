import TorcCluster
import TorcModel
import XCTest

@testable import TorcConnections
@testable import TorcServer

final class RequestSamplerTests: ClientsTestCase {
    private var sampler: RequestSampler { clients.load.sampler }
    private var times: [UInt64] { sampler.times.values.map(\.count) }

    private func arm() {
        sampler.arm()
        run { self.clients.requests === self.sampler }
    }

    func test_aRequestThatIsAnsweredAtOnce_isTimed_andTheNextIsNot() throws {
        sink.answerAtOnce = { .found(entry($0.key)) }
        let client = try connect()
        let rounds: [(isArmed: Bool, count: UInt64)] = [(true, 1), (false, 1), (true, 2)]
        for (isArmed, count) in rounds {
            if isArmed { arm() }
            let before = client.received.count
            client.send("*2\r\n$3\r\nGET\r\n$1\r\na\r\n")
            run { client.received.count > before }
            XCTAssertEqual(sampler.times[.init(speaks: .resp, requestClass: .read)]?.count, count)
            XCTAssertTrue(clients.requests === sink)
        }
        XCTAssertFalse(clients.isSampling)
    }

    func test_requestsOverHTTP_areTimedWhicheverWayTheyTake() throws {
        sink.answerAtOnce = { .found(entry($0.key)) }
        sink.valueAtOnce = { key, _, _ in key }
        let client = try connect()
        for count in 1...3 {
            arm()
            let before = client.received.count
            client.send("GET /kv/a HTTP/1.1\r\nHost: localhost\r\n\r\n")
            run { client.received.count > before && !self.clients.isSampling }
            XCTAssertEqual(sampler.times[.init(speaks: .http, requestClass: .read)]?.count, UInt64(count))
        }
    }

    func test_aRequestThatWaits_isTimedUntilItsAnswerLeaves() throws {
        let client = try connect()
        arm()
        client.send(#"{"type":"SET","key":"a","value":"b"}"#)
        run { self.sink.pending.count == 1 }
        let since = loop.now
        run { self.loop.now - since > 20_000_000 }
        XCTAssertTrue(sampler.times.isEmpty)
        sink.answerAll { _ in .written(version: Version(epoch: 1, sequence: 1), timestamp: .init(milliseconds: 1), number: 0) }
        run { !client.received.isEmpty }
        let times = try XCTUnwrap(sampler.times[.init(speaks: .json, requestClass: .write)])
        XCTAssertEqual(times.count, 1)
        XCTAssertGreaterThan(times.sum, 20_000_000)
    }

    func test_aConnectionThatCloses_isForgotten() throws {
        let client = try connect()
        arm()
        client.send("*2\r\n$3\r\nGET\r\n$1\r\na\r\n")
        run { self.sink.pending.count == 1 }
        XCTAssertTrue(clients.isSampling)
        for connection in clients.connections { connection.close() }
        run { !self.clients.isSampling }
        XCTAssertTrue(sampler.times.isEmpty)
    }

    func test_aPartOfARequest_isWaitedFor() throws {
        sink.answerAtOnce = { .found(entry($0.key)) }
        let client = try connect()
        arm()
        client.send("*2\r\n$3\r\nGET\r\n")
        run(turns: 3)
        XCTAssertTrue(clients.requests === sampler)
        client.send("$1\r\na\r\n")
        run { !client.received.isEmpty }
        XCTAssertEqual(times, [1])
    }

    func test_figures_countRequestsOfEveryProtocol() throws {
        sink.answerAtOnce = { .found(entry($0.key)) }
        for request in [
            "*2\r\n$3\r\nGET\r\n$1\r\na\r\n", #"{"type":"GET","key":"a"}"#, "GET /kv/a HTTP/1.1\r\nHost: localhost\r\n\r\n",
        ] {
            let client = try connect()
            client.send(request)
            run { !client.received.isEmpty }
            client.close()
        }
        run { self.clients.count == 0 }
        XCTAssertEqual(clients.load.requests, 3)
    }
}
