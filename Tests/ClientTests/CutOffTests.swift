import TorcRequests
import XCTest

@testable import TorcClient

final class CutOffTests: XCTestCase {
    private static let refusal = "unavailable: \(Outcome.cutOff): no majority of the ring is in its reach"

    private func serve(_ script: @escaping FakeServer.Script) throws -> FakeServer {
        let server = try FakeServer(script)
        addTeardownBlock { server.stop() }
        return server
    }

    private func cutOffServer() throws -> FakeServer {
        try serve { $0.contains(#""consistency":"one""#) ? Canned.value("old") : Canned.error(Self.refusal) }
    }

    func test_refusedWrite_goesToTheNextServer_asAFirstAttempt() async throws {
        let (cutOff, good) = (try cutOffServer(), try serve { _ in Canned.done(node: "b") })
        let client = try TorcClient(servers: [cutOff.address, good.address])
        _ = try await client.set("k", "1")
        _ = try await client.set("k", "2")
        XCTAssertEqual(cutOff.lines.count, 1)
        XCTAssertEqual(good.lines.first, cutOff.lines.first)
    }

    func test_writeOfUnknownOutcome_goesToTheNextServer_asARetry() async throws {
        let cutOff = try serve { _ in Canned.error(Self.refusal + Outcome.unknownEnd) }
        let good = try serve { _ in Canned.done(node: "b") }
        _ = try await TorcClient(servers: [cutOff.address, good.address]).set("k", "1")
        XCTAssertTrue(good.lines.first?.contains(#""retry":true"#) == true, "\(good.lines)")
    }

    func test_silentServers_leaveTimeToReturnToTheCutOffOne() async throws {
        let silent = try (0..<4).map { _ in try serve { _ in .ignore } }
        var options = ClientOptions()
        options.timeout = .seconds(3)
        let client = try TorcClient(servers: [try cutOffServer().address] + silent.map(\.address), options: options)
        do throws(TorcError) {
            _ = try await client.set("k", "1")
            XCTFail("no error")
        } catch {
            XCTAssertTrue(error.message.contains(Outcome.cutOff), error.message)
        }
        let value = try await client.get("k", consistency: .one)
        XCTAssertEqual(value?.bytes, Array("old".utf8))
    }

    func test_noBetterServer_givesTheReason_andStillReadsAtOne() async throws {
        let (first, dead, second) = (try cutOffServer(), try serve { _ in .hangUp }, try cutOffServer())
        dead.stop()
        let client = try TorcClient(servers: [first.address, dead.address, second.address])
        do throws(TorcError) {
            _ = try await client.set("k", "1")
            XCTFail("no error")
        } catch {
            XCTAssertEqual(error.code, .unavailable)
            XCTAssertEqual(error.message, Self.refusal)
        }
        let value = try await client.get("k", consistency: .one)
        XCTAssertEqual(value?.bytes, Array("old".utf8))
    }
}
