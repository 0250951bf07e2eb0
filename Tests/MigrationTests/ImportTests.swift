import TorcSnapshot
import TorcModel
import TorcProtocol
import XCTest

@testable import TorcMigration

final class ImportTests: XCTestCase {
    private func words(_ line: String) -> [[UInt8]] { line.split(separator: " ").map { Array($0.utf8) } }
    private func key(_ name: String, in database: Int = 0) -> KeyName { KeyName(database, Array(name.utf8)) }

    func test_url_hasItsParts() throws {
        let plain = try XCTUnwrap(SourceURL("rediss://ada:p%40:s@s@[::1]/3"))
        XCTAssertEqual(
            [plain.user, plain.password, plain.master, "\(plain.addresses[0])"], ["ada", "p@:s@s", nil, "[::1]:6379"])
        XCTAssertTrue(plain.usesTLS && plain.database == 3)
        let sentinels = try XCTUnwrap(SourceURL("redis+sentinel://:pw@a,b:7/main"))
        XCTAssertEqual([sentinels.user, sentinels.password, sentinels.master], [nil, "pw", "main"])
        XCTAssertEqual(sentinels.addresses.map(\.description), ["a:26379", "b:7"])
        XCTAssertNil(try SourceURL("backups/12:00.rdb"))
    }

    func test_badArguments_areRefused_withoutRepeatingThePassword() {
        let lines = [
            "", "a b", "http://:secret@a", "redis://:secret@", "redis://:secret@a,b", "redis://:secret%@a", "redis://:secret@a/x",
            "redis+sentinel://:secret@a", "f -follow", "f -map 1", "f -map 0:256", "f -map 0:1,0:2", "f -flush -merge",
            "redis://a -follow -verify", "redis://a -source-tls-ca f", "redis:/secret@a", "redis://a?password=secret",
        ]
        for line in lines {
            XCTAssertThrowsError(try ImportOptions.read(words(line)), line) { XCTAssertFalse("\($0)".contains("secret")) }
        }
    }

    func test_commandBuffer_cutAnywhere_givesTheSameCommands() throws {
        let commands = [words("SET k v"), [Array("DEL".utf8), [], Array("\r\n*1".utf8)], words("PING")]
        let bytes = commands.flatMap { RedisRequest(words: $0).bytes }
        for cut in bytes.indices {
            var (buffer, found, size) = (CommandBuffer(), [[[UInt8]]](), 0)
            for piece in [bytes[..<cut], bytes[cut...]] {
                buffer.append(Array(piece))
                while let command = try buffer.next() { (found, size) = (found + [command.words], size + command.size) }
            }
            XCTAssertEqual(found, commands)
            XCTAssertEqual(size, bytes.count)
        }
    }

    func test_change_ofEachKindOfCommand() throws {
        func replay(_ line: String, _ keys: String, _ check: Replay.Check = .none) -> Change {
            .replay(Replay(words(line), keys: words(keys), check))
        }
        let cases: [(String, [Change])] = [
            ("INCR a", [replay("INCR a", "a")]), ("PING", []), ("unlink a b", [replay("DEL a", "a"), replay("DEL b", "b")]),
            ("MSETNX a ex b 2", [replay("SET a ex", "a"), replay("SET b 2", "b")]), ("SET a 1 EX 5", [.copy(key("a"))]),
            ("PEXPIREAT a 5 GT", [replay("PEXPIREAT a 5", "a", .notZero)]), ("EXPIRE a 5", [.copy(key("a"))]),
            ("LMOVE a b LEFT LEFT", [replay("LMOVE a b LEFT LEFT", "a b")]), ("ZUNIONSTORE a 2 b c", [.copy(key("a"))]),
            ("SORT a BY w* STORE b", [.copy(key("b"))]), ("COPY a b REPLACE DB 2", [.copy(key("b", in: 2))]),
            ("XCLAIM a g c 0 1-1", [replay("XCLAIM a g c 0 1-1", "a", .notEmpty)]),
            (
                "XADD limit NOMKSTREAM LIMIT 5 MAXLEN = 9 1-1 LIMIT 2",
                [replay("XADD limit NOMKSTREAM MAXLEN = 9 1-1 LIMIT 2", "limit")]
            ),
            ("XADD a KEEPREF IDMP p i 1-1 f v", [replay("XADD a 1-1 f v", "a")]), ("RENAMENX a b", [replay("RENAME a b", "a b")]),
            ("MOVE a 2", [.copy(key("a")), .copy(key("a", in: 2))]), ("JSON.SET a . 1", [.unknown(words("JSON.SET a . 1"))]),
        ]
        for (line, changes) in cases { XCTAssertEqual(try Change.all(of: words(line), in: 0), changes, line) }
        XCTAssertThrowsError(try Change.all(of: words("EVAL x 0"), in: 0))
    }

    /// Keys hold numbers. A command adds to one key, or adds one key to another. Replays fail with or without their effect.
    func test_keyStates_withFailedReplaysAndLateCopies_endWithTheSourcesData() {
        for seed in 1...300 {
            var state = UInt64(seed)
            func draw(_ count: Int) -> Int {
                state = state &* 6_364_136_223_846_793_005 &+ 1_442_695_040_888_963_407
                return Int(state >> 33) % count
            }
            func apply(_ command: [Int], to data: inout [Int]) {
                data[command[0]] = data[command[0]] &* 3 &+ (command.count > 1 ? data[command[1]] : 1)
            }
            let names = (0..<5).map { key("\($0)") }
            var (source, ring) = ([1, 2, 3, 4, 5], [1, 2, 3, 4, 5])
            var (log, offset, states) = ([[Int]](), 0, KeyStates())
            for round in 0..<60 {
                for _ in 0..<(round < 20 ? draw(8) : 0) {
                    log.append((0...draw(2)).map { _ in draw(5) })
                    apply(log[log.count - 1], to: &source)
                }
                var sent: [[Int]] = []
                for command in log[offset...].prefix(1 + draw(6)) {
                    offset += 1
                    if states.admits(command.map { names[$0] }, at: Int64(offset)) { sent.append(command) }
                }
                for command in sent {
                    let hasFailed = draw(5) == 0
                    if !hasFailed || draw(2) == 0 { apply(command, to: &ring) }
                    states.noteReplay(of: command.map { names[$0] }, hasSucceeded: !hasFailed)
                }
                for index in names.indices where states.stale.contains(names[index]) {
                    ring[index] = source[index]
                    let (early, late) = round < 20 ? (draw(3), draw(3)) : (0, 0)
                    states.noteCopy(of: names[index], between: Int64(log.count - early)...Int64(log.count + late))
                }
                states.advance(to: Int64(offset))
            }
            XCTAssertEqual(ring, source, "seed \(seed)")
        }
    }

    func test_failoverWindow_explainsOnlyRecentLosses_ofAServerThatKeptRunning() {
        var (window, now) = (FailoverWindow(), ContinuousClock.now)
        for second in 0...100 { window.note(received: Int64(second), at: now + .seconds(second)) }
        now += .seconds(110)
        XCTAssertTrue(window.explainsLoss(after: 70, uptime: .seconds(500), at: now))
        XCTAssertFalse(window.explainsLoss(after: 69, uptime: .seconds(500), at: now))
        XCTAssertFalse(window.explainsLoss(after: 99, uptime: .seconds(10), at: now))
    }

    func test_reply_isTakenOnlyWhenWhole() {
        let whole = Array("*2\r\n$2\r\na\n\r\n:1\r\n".utf8)
        for cut in whole.indices {
            var bytes = Array(whole[..<cut])
            XCTAssertNil(RedisReply(takenFrom: &bytes))
            bytes += whole[cut...] + [0x2B]
            XCTAssertEqual(RedisReply(takenFrom: &bytes), .array([.bulk([0x61, 0x0A]), .integer(1)]))
            XCTAssertEqual(bytes, [0x2B])
        }
    }

    func test_lagReport_isCaughtUp_whileTheRingHasWhatTheSourceHadASampleAgo() {
        var (report, now) = (LagReport(), ContinuousClock.now)
        let news = [(100, 0), (200, 50), (300, 200), (400, 350), (900, 399)].map { source, applied in
            now += .seconds(2)
            return report.note(source: Int64(source), applied: Int64(applied), writes: applied, at: now)
        }
        XCTAssertEqual(news, [.nothing, .nothing, .caughtUp, .nothing, .fellBehind])
        XCTAssertEqual(report.text, "501 bytes behind the source, 24 writes a second")
    }
}
