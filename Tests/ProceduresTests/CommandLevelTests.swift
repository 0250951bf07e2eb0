import TorcModel
import TorcTestSupport
import XCTest

@testable import TorcCommands
@testable import TorcProcedures
@testable import TorcRedis

final class CommandLevelTests: XCTestCase {
    func test_commandAboveTheRingsLevel_isRefused_untilTheRingHasIt() throws {
        let incr = try XCTUnwrap(CommandTable.find(Array("incr".utf8)[...]))
        let info = CommandInfo(CommandPage("incr", 2, "", flags: "write", level: .three, ""), .data, place: incr.place)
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
        view.level = .two
        XCTAssertEqual(fault(), RedisFault("ERR 'incr' needs a newer release on all nodes: upgrade n3"))
        XCTAssertFalse(view.draft.entry([0x6E]).isThere)
        view.level = .three
        XCTAssertNil(fault())
        XCTAssertEqual(Array(view.draft.entry([0x6E]).bytes), [0x31])
        withExtendedLifetime(runner) {}
    }

    func test_laterCommandsAndOptions_duringARollingUpgrade_areRefused() throws {
        let lines = [
            "set n a ifeq b", "set n a ifdne b", "delex n", "delifeq n a", "digest n", "increx n", "msetex 1 n a",
            "xdelex n ids 1 1", "xackdel n g ids 1 1", "xread streams n +", "zrank n a withscore", "hscan h{n} 0 novalues",
            "hexpire h{n} 9 fields 1 f", "hpexpire h{n} 9 fields 1 f", "hexpireat h{n} 9 fields 1 f",
            "hpexpireat h{n} 9 fields 1 f", "httl h{n} fields 1 f", "hpttl h{n} fields 1 f", "hexpiretime h{n} fields 1 f",
            "hpexpiretime h{n} fields 1 f", "hpersist h{n} fields 1 f", "hgetex h{n} fields 1 f", "hsetex h{n} fields 1 f v",
            "hgetdel h{n} fields 1 f",
        ]
        for (line, level) in lines.flatMap({ [($0, FeatureLevel.four), ($0, .five)] }) {
            let (runner, view) = (CommandRunner(), DictionaryView())
            let run = ProcedureRun(of: runner, on: view)
            view.level = level
            view.draft.begin(Version(epoch: 1, sequence: 1), in: Slot(key: [0x6E]), at: Timestamp(milliseconds: 1))
            var refusals = 0
            for command in ["hset h{n} f v", line].map({ RESPCommand($0.utf8.split(separator: 0x20).map(Array.init)) }) {
                let info = try XCTUnwrap(CommandTable.find(command))
                command.withWords { words in
                    do throws(RedisFault) { try run.carryOut(words, info) } catch {
                        XCTAssertTrue(error.bytes[...].text.hasSuffix("needs a newer release on all nodes: upgrade n3"), line)
                        refusals += 1
                    }
                }
            }
            XCTAssertEqual(refusals, level == .four ? 1 : 0, line)
            withExtendedLifetime(runner) {}
        }
    }
}
