import TorcClient
import XCTest

/// The settings and figures of caches through `TorcClient`, on real nodes.
final class ClientCacheTests: IntegrationTestCase {
    func test_settings_madeAtOneNode_areShownByAnother_andCanBeReset() async throws {
        let nodes = try TestRing(3, in: self)
        let one = try TorcClient(servers: [nodes[0].address], options: ClientOptions(database: 1))
        let other = try TorcClient(servers: [nodes[1].address])
        let cache = TorcDatabaseSettings(maxmemory: 1 << 20, evictionPolicy: .allKeysLFU, durability: .async)
        try await one.setMaxmemory(1 << 30, policy: .volatileTTL)
        try await one.configure(database: 1, cache)

        let settings = try await other.settings()
        XCTAssertEqual(settings.maxmemory, 1 << 30)
        XCTAssertEqual(settings.evictionPolicy, .volatileTTL)
        XCTAssertEqual(settings.databases, [1: cache])

        _ = try await one.set("page", "text", consistency: .all)
        let row = try await other.status().databases.first { $0.number == 1 }
        XCTAssertEqual(row?.keys, 1)
        XCTAssertEqual(row?.maxmemory, 1 << 20)
        XCTAssertEqual(row?.evictionPolicy, .allKeysLFU)
        XCTAssertEqual(row?.durability, .async)

        let reset = try await other.configure(database: 1, TorcDatabaseSettings())
        XCTAssertEqual(reset.databases[1] ?? TorcDatabaseSettings(), TorcDatabaseSettings())
    }
}
