import TorcModel
import TorcProcedures
import TorcProtocol
import TorcRedis
import TorcRequests
import XCTest

final class ScriptCacheTests: XCTestCase {
    private let runner = CommandRunner()

    private func prepare(_ words: String..., in cache: ScriptCache) throws -> PreparedProcedure {
        var session = RedisSession(id: 1)
        var writer = RESPWriter(.two)
        let command = RESPCommand(words.map { Array($0.utf8) })
        guard case .script(let info, _) = session.take(command, at: Timestamp(milliseconds: 1), &writer) else {
            throw RedisFault(bytes: writer.output.whole)
        }
        return try PreparedProcedure(ProcedureCall(command, info, in: .zero), .two, scripts: cache)
    }

    func test_cache_beyondItsBound_keepsWhatIsUsed() throws {
        let cache = ScriptCache(for: runner, bytesMax: 10_000)
        let (used, idle) = try (cache.add(Array("return 'a'".utf8)[...]), cache.add(Array("return 'b'".utf8)[...]))
        for number in 0..<200 {
            _ = try cache.add(Array("return \(number)".utf8)[...])
            XCTAssertNotNil(cache.find(sha: used.script.sha[...]))
            XCTAssertLessThanOrEqual(cache.bytes, 10_000)
        }
        XCTAssertNil(cache.find(sha: idle.script.sha[...]))
    }

    func test_script_onlyOnceItHasRun_getsASecondPrimary() throws {
        let cache = ScriptCache(for: runner)
        let first = try prepare("eval", "return 1", "1", "k", in: cache)
        first.note(.refused(.interrupted))
        XCTAssertEqual(try prepare("eval", "return 1", "1", "k", in: cache).procedure.lossesMax, 1)
        first.note(.answer(.reply([])))
        XCTAssertEqual(try prepare("eval", "return 1", "1", "k", in: cache).procedure.lossesMax, 2)
    }

    func test_script_isAWrite_byItsCommandAndItsFirstLine() throws {
        let cache = ScriptCache(for: runner)
        XCTAssertTrue(try prepare("eval", "return 1", "0", in: cache).procedure.isWrite)
        XCTAssertFalse(try prepare("eval_ro", "return 1", "0", in: cache).procedure.isWrite)
        XCTAssertFalse(try prepare("eval", "#!lua flags=no-writes\nreturn 1", "0", in: cache).procedure.isWrite)
    }

    func test_probe_ofAScriptThatCatchesErrors_findsTheSlotOfItsKey() throws {
        let prepared = try prepare("eval", "pcall(redis.call, 'get', 'a' .. 'b') return 1", "0", in: ScriptCache(for: runner))
        guard case .needs(let slot) = runner.probe(prepared.procedure, at: Timestamp(milliseconds: 1), seed: 1) else {
            return XCTFail("answered")
        }
        XCTAssertEqual(slot, Slot(key: Array("ab".utf8)))
    }
}
