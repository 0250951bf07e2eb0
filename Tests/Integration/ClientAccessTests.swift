import Foundation
import TorcClient
import XCTest

/// `TorcClient` with TLS and users, on real nodes.
final class ClientAccessTests: IntegrationTestCase {
    private static let name = "ring.test"

    /// A certificate that is its own authority, with its key in the same file.
    private func certificate(_ file: String, days: Int = 1) throws -> String {
        let path = "\(folder)/\(file).pem"
        let script = """
            umask 077; openssl req -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=\(file) -keyout $0.key -out $0.csr \
            -addext subjectAltName=DNS:\(Self.name) && openssl x509 -req -in $0.csr -key $0.key -copy_extensions copy -days \(days) \
            -out $0 && cat $0.key >> $0
            """
        XCTAssertEqual(try start("/bin/sh", ["-c", script, path]).waitForExit(), 0)
        return path
    }

    private func flags(_ certificate: String) -> [String] {
        ["-storage", "memory", "-tls-cert", certificate, "-tls-key", certificate]
    }

    private func expect<Value>(_ denial: TorcError.Denial, line: UInt = #line, _ call: () async throws -> Value) async {
        do {
            _ = try await call()
            XCTFail("it was allowed", line: line)
        } catch {
            XCTAssertEqual((error as? TorcError)?.denial, denial, "\(error)", line: line)
            XCTAssertEqual((error as? TorcError)?.code, .refused, "\(error)", line: line)
        }
    }

    private func eventually(_ what: String, _ holds: () async throws -> Bool) async throws {
        let end = ContinuousClock.now + .seconds(30)
        while (try? await holds()) != true {
            guard ContinuousClock.now < end else { throw TimedOut(description: what) }
            try await Task.sleep(for: .milliseconds(20))
        }
    }

    func test_tls_eachFault_isNamed_andARenewedCertificateIsTakenUp() async throws {
        let (good, other, expired) = (try certificate("good"), try certificate("other"), try certificate("old", days: -1))
        let ports = try FreePorts.next(3)
        try startNode("strict", port: ports[0], flags(good) + ["-tls-only", "-tls-ca", good]).waitUntilReady()
        try startNode("plain", port: ports[1], ["-storage", "memory"]).waitUntilReady()
        // A node does not start with it.
        let stale = try start("/usr/bin/openssl", ["s_server", "-www", "-accept", "127.0.0.1:\(ports[2])", "-cert", expired])
        try await eventually("openssl listens") { stale.output.contains("ACCEPT") }
        func tls(_ authority: String?, showing own: String? = nil) -> TorcTLS {
            TorcTLS(caFile: authority, certificateFile: own, serverName: Self.name)
        }
        func client(_ node: Int, _ tls: TorcTLS?, _ password: String? = nil) throws -> TorcClient {
            let options = ClientOptions(connectTimeout: .seconds(5), password: password, tls: tls)
            return try TorcClient(servers: ["127.0.0.1:\(ports[node])"], options: options)
        }
        let faults: [(Int, TorcTLS?, TorcError.Denial)] = [
            (0, nil, .tlsRequired), (0, tls(nil), .certificateUntrusted), (0, TorcTLS(caFile: good), .certificateMismatch),
            (0, tls(good), .clientCertificate), (1, tls(good), .tlsNotOffered), (2, tls(expired), .certificateExpired),
        ]
        for (node, tls, denial) in faults {
            for password in [nil, "any"] { await expect(denial) { try await client(node, tls, password).set("k", "v") } }
        }
        XCTAssertThrowsError(try client(0, tls("\(folder)/none")))

        let renewed = try client(0, tls(good, showing: other))
        await expect(.clientCertificate) { try await renewed.set("k", "v") }
        try Data(contentsOf: URL(fileURLWithPath: good)).write(to: URL(fileURLWithPath: other))
        try await eventually("the new certificate is shown") { try await renewed.get("k") == nil }
    }

    func test_userWithFewRights_worksOnEveryKindOfConnection_throughAFailover() async throws {
        let certificate = try certificate("ring")
        let ring = try TestRing(3, flags: flags(certificate), in: self)
        func client(_ user: String?, _ password: String?) throws -> TorcClient {
            let tls = TorcTLS(caFile: certificate, serverName: Self.name)
            return try TorcClient(
                servers: [ring[0].address],
                options: ClientOptions(timeout: .seconds(20), user: user, password: password, tls: tls))
        }
        let owner = try client(nil, "first")
        try await owner.command(
            ["ACL", "SETUSER", "shop", "on", ">sesame", "~shop:*", "&news", "+@string", "+@list", "+subscribe", "+publish"])
        try await owner.command(["ACL", "SETUSER", "default", ">first"])

        let shop = try client("shop", "sesame")
        await expect(.loginRequired) { try await client(nil, nil).set("shop:a", "1") }
        await expect(.wrongPassword) { try await client("shop", "barley").set("shop:a", "1") }
        await expect(.noPermission) { try await shop.get("other") }
        await expect(.noPermission) { try await shop.hash("shop:h").count() }
        await expect(.noPermission) { try await shop.subscribe(to: ["other"]) }
        await expect(.noPermission) { try await shop.command(["ACL", "LIST"]) }
        await expect(.noPermission) { try await shop.leave("server2") }

        let news = try await shop.subscribe(to: ["news"])
        for round in 1...2 {
            for key in 0..<30 {
                let count = try await shop.increment("shop:\(key)").number
                XCTAssertEqual(Int(count), round)
            }
            if round == 1 { ring.kill(0) }
        }
        try await eventually("the subscriber is back") { try await shop.publish("hello", to: "news") == 1 }
        let message = try await news.first { _ in true }
        XCTAssertEqual(message?.text, "hello")

        async let job = shop.list("shop:jobs").popFirst(waiting: .upTo(.seconds(20)))
        try await shop.list("shop:jobs").append(["one"])
        let taken = try await job
        XCTAssertEqual(taken, "one")
        let idle = Task { try await shop.list("shop:jobs").popFirst(waiting: .forever) }
        _ = try await shop.get("shop:0")
        idle.cancel()
        let nothing = try await idle.value
        XCTAssertNil(nothing)
    }
}
