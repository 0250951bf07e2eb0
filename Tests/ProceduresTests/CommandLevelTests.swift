import TorcModel
import TorcTestSupport
import XCTest

@testable import TorcCommands
@testable import TorcProcedures
@testable import TorcRedis

final class CommandLevelTests: XCTestCase {
    func test_commandAboveTheRingsLevel_isRefused_untilTheRingHasIt() throws {
        let incr = try XCTUnwrap(CommandTable.find(Array("incr".utf8)[...]))
        let info = CommandInfo(CommandPage("incr", 2, "", flags: "write", level: .six, ""), .data, place: incr.place)
        let (runner, view) = (CommandRunner(), DictionaryView())
        let run = ProcedureRun(of: runner, on: view)
        view.draft.begin(Version(epoch: 1, sequence: 1), in: Slot(key: [0x6E]), at: Timestamp(milliseconds: 1))
        func fault() -> RedisFault? {
            var fault: RedisFault?
            RESPCommand([Array("incr".utf8), [0x6E]]).withWords { words in
                do throws(RedisFault) { try run.carryOut(words, info) } catch { fault = error }
            }
            return fault
        }
        view.level = .five
        XCTAssertEqual(fault(), RedisFault("ERR 'incr' needs a newer release on all nodes: upgrade n3"))
        XCTAssertFalse(view.draft.entry([0x6E]).isThere)
        view.level = .six
        XCTAssertNil(fault())
        XCTAssertEqual(Array(view.draft.entry([0x6E]).bytes), [0x31])
        withExtendedLifetime(runner) {}
    }
}
