import TorcClient
import XCTest

final class LoginTests: XCTestCase {
    private static let wrong = "WRONGPASS invalid username-password pair or user is disabled."

    /// - Parameter refusal: of each login; nil: it is accepted.
    private func server(refusal: String?, then reaction: FakeServer.Reaction = Canned.done()) throws -> FakeServer {
        let server = try FakeServer { line in
            guard line.contains("AUTH"), case .answer(let text) = refusal.map(Canned.error) ?? Canned.done() else {
                return reaction
            }
            return .answer(text + "\n")
        }
        addTeardownBlock { server.stop() }
        return server
    }

    private func client(_ servers: [FakeServer], user: String? = "ada") throws -> TorcClient {
        try TorcClient(servers: servers.map(\.address), options: ClientOptions(user: user, password: "hunter2"))
    }

    private func failureOfWrite(_ client: TorcClient) async -> TorcError? {
        do { try await client.set("k", "v") } catch { return error }
        return nil
    }

    func test_options_printedInAnyWay_showNoPassword() {
        let options = ClientOptions(password: "hunter2")
        var text = "\(options) \([options]) \(String(reflecting: options))"
        dump(options, to: &text)
        XCTAssertFalse(text.contains("hunter2"), text)
        XCTAssertEqual(options.password, "hunter2")
    }

    func test_wrongPassword_manyRequests_makeFewLoginsAndNoneIsSent() async throws {
        let servers = try (0..<3).map { _ in try server(refusal: Self.wrong) }
        let client = try client(servers)
        for _ in 0..<200 {
            let error = await failureOfWrite(client)
            XCTAssertEqual(error?.denial, .wrongPassword)
            XCTAssertEqual(error?.code, .refused)
        }
        XCTAssertLessThan(servers[0].lines.count, 8)
        XCTAssertEqual(servers[2].lines, [])
        XCTAssertTrue(servers.flatMap(\.lines).allSatisfy { $0.contains("AUTH") })
    }

    func test_login_oneNodeIsBehindOrStarting_goesOnWithTheNext() async throws {
        for refusal in [Self.wrong, "TRYAGAIN the users are not known yet"] {
            try await client([server(refusal: refusal), server(refusal: nil)]).set("k", "v")
        }
    }

    func test_write_turnedAwayWhenSentAgain_hasAnUnknownOutcome() async throws {
        for second in [try server(refusal: Self.wrong), try server(refusal: nil, then: Canned.error("NOPERM no more"))] {
            let error = await failureOfWrite(try client([server(refusal: nil, then: .hangUp), second]))
            XCTAssertEqual(error?.code, .outcomeUnknown)
            XCTAssertNotNil(error?.denial)
        }
    }
}
