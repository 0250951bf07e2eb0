import TorcAdmin
import TorcBackups
import TorcConsole
import TorcModel
import TorcRequests
import XCTest

@testable import torc

final class CommandTests: XCTestCase {
    private func parse(_ line: String) throws -> Command {
        try Command(words: try Words.split(Array(line.utf8)))
    }

    func test_command_anyCase_isUnderstood() throws {
        let (k, v) = (Array("k".utf8), Array("v w".utf8))
        let (node, other) = (try XCTUnwrap(NodeID("n1")), try XCTUnwrap(NodeID("n2")))
        for (line, command) in [
            ("GET k", .get(key: k, showsVersion: false)), ("get k version", .get(key: k, showsVersion: true)),
            ("Delete k", .write(key: k, Write(.delete, for: .forever))),
            ("del k get", .write(key: k, Write(.delete, for: .forever, answersOld: true))),
            ("set k 'v w'", .write(key: k, Write(.set(v), for: .forever))),
            ("set k 'v w' ttl 30", .write(key: k, Write(.set(v), for: .milliseconds(30_000)))),
            ("set k 'v w' -ttl 0.25", .write(key: k, Write(.set(v), for: .milliseconds(250)))),
            ("incr k", .write(key: k, Write(.add(1), for: .kept))), ("INCR k -5", .write(key: k, Write(.add(-5), for: .kept))),
            ("append k 'v w'", .write(key: k, Write(.append(v), for: .kept))),
            ("cas k 'v w' expect k", .write(key: k, Write(.set(v), if: .value(k), for: .forever))),
            ("CAS k 'v w' ABSENT", .write(key: k, Write(.set(v), if: .absent, for: .forever))),
            (
                "CAS k 'v w' if 3.17",
                .write(key: k, Write(.set(v), if: .version(Version(epoch: 3, sequence: 17)), for: .forever))
            ),
            (
                "set k 'v w' GET keepttl Present",
                .write(key: k, Write(.set(v), if: .present, for: .kept, answersOld: true))
            ),
            ("set k 'v w' absent ttl 2", .write(key: k, Write(.set(v), if: .absent, for: .milliseconds(2_000)))),
            ("incrbyfloat k -1.5e3", .write(key: k, Write(.addDecimal(Array("-1.5e3".utf8)), for: .kept))),
            ("setrange k 3 'v w'", .write(key: k, Write(.overwrite(offset: 3, v), for: .kept))),
            ("expire k 0.5", .write(key: k, Write(.keep, for: .milliseconds(500)))),
            (
                "mset k 'v w' 'v w' k",
                .setAll([
                    KeyedWrite(key: k, write: Write(.set(v), for: .forever)),
                    KeyedWrite(key: v, write: Write(.set(k), for: .forever)),
                ])
            ),
            ("persist k", .write(key: k, Write(.keep, for: .forever))),
            ("repair", .admin(.repair(.ask))), ("REPAIR -accept-loss", .admin(.repair(.acceptLoss))),
            ("REPAIR -accept-incomplete", .admin(.repair(.acceptIncomplete))),
            ("REPAIR -take server2", .admin(.repair(.take(NodeID("server2")!)))),
            ("plan", .admin(.plan(.none))), ("plan -leave n1", .admin(.plan(.leave(node)))),
            ("leave n1 -dry-run", .admin(.plan(.leave(node)))),
            ("PLAN -join n1 -zone 'a b' -weight 2", .admin(.plan(.join(node, weight: 2, zone: "a b")))),
            ("leave n1", .admin(.leave(node, isCancelled: false))), ("LEAVE -cancel n1", .admin(.leave(node, isCancelled: true))),
            ("move 12 n1", .admin(.change(.pin(.init(slot: Slot(12)!, nodes: [node]))))),
            ("move 12 n1 -dry-run", .admin(.plan(.settings(.pin(.init(slot: Slot(12)!, nodes: [node])))))),
            ("MOVE {a} -copies n1,n2", .admin(.change(.pin(.init(slot: Slot(key: [97]), nodes: [node, other]))))),
            (
                "MOVE {a} -dry-run -copies n1,n2",
                .admin(.plan(.settings(.pin(.init(slot: Slot(key: [97]), nodes: [node, other])))))
            ),
            ("unpin k", .admin(.change(.pin(.init(slot: Slot(key: k), nodes: []))))),
            ("unpin k -dry-run", .admin(.plan(.settings(.pin(.init(slot: Slot(key: k), nodes: [])))))),
            ("ring", .admin(.settings(.all))), ("ring replicas=4", .admin(.change(.replicas(4)))),
            ("ring notify-keyspace-events=", .admin(.change(.parameter(Parameter(.init(.keyEvents), 0))))),
            ("ring read-leases=yes", .admin(.change(.parameter(Parameter(.init(.readLeases), 1))))),
            ("ring read-leases=No", .admin(.change(.parameter(Parameter(.init(.readLeases), 0))))),
            ("pins", .admin(.settings(.pins))), ("history", .admin(.history)), ("query -1", .admin(.query(-1))),
            ("watch", .watch), ("replicas", .admin(.settings(.replicas))),
            ("REPLICAS 5 -when-possible", .admin(.change(.replicas(5, whenPossible: true)))),
            ("replicas 5 -dry-run", .admin(.plan(.settings(.replicas(5))))),
            ("replicas 5 -dry-run -when-possible", .admin(.plan(.settings(.replicas(5, whenPossible: true))))),
            ("status", .status(StatusQuestion())), ("STATUS -details", .status(StatusQuestion(showsDetails: true))),
            (
                "status --wait=settled -timeout 90s",
                .status(StatusQuestion(goal: .settled, timeout: .seconds(90)))
            ),
            ("status -wait settled -nodes 3", .status(StatusQuestion(goal: .settled, nodesMin: 3))),
            ("status -help", .help(about: "STATUS")), ("help", .help(about: nil)), ("? del", .help(about: "del")),
            ("exit", .exit), ("QUIT", .exit),
        ] as [(String, Command)] {
            XCTAssertEqual(try parse(line), command, line)
        }
    }

    func test_manual_ofOneCommand_isItsLinesAlone() throws {
        let lines = try XCTUnwrap(Command.manual(of: "set")).split(separator: "\n")
        XCTAssertGreaterThan(lines.count, 3)
        XCTAssertTrue(lines.allSatisfy { $0.hasPrefix("SET ") }, "\(lines)")
        for name in Command.names { XCTAssertNotNil(Command.manual(of: name), name) }
        XCTAssertThrowsError(try parse("HELP NONSENSE")) {
            XCTAssertEqual(($0 as? UsageError)?.message, "there is no command NONSENSE; HELP shows all")
        }
    }

    func test_flags_areCompletedAsTheManualNamesThem() {
        XCTAssertEqual(Command.flags(of: "move"), ["-copies", "-dry-run"])
        XCTAssertEqual(Command.flags(of: "LEAVE"), ["-cancel", "-dry-run"])
        XCTAssertEqual(Command.flags(of: "PLAN"), ["-join", "-leave", "-weight", "-zone"])
        XCTAssertEqual(Command.flags(of: "GET"), [])
        XCTAssertEqual(Command.flags(of: "NONSENSE"), [])
    }

    func test_command_wrong_saysHowItShouldBe() {
        let set =
            "usage: SET key value [TTL seconds | KEEPTTL] [ABSENT | PRESENT] [GET]; a value with spaces goes in quotes"
        for (line, message) in [
            ("GET", "usage: GET key [VERSION]"), ("GET a b", "usage: GET key [VERSION]"), ("DEL", "usage: DELETE key [GET]"),
            ("DEL a b", "usage: DELETE key [GET]"),
            ("SET a", set),
            ("SET a b c", set), ("SET a b TTL", set), ("SET a b TTL 1 KEEPTTL", set),
            ("SET a b ABSENT PRESENT", set), ("SET a b GET GET", set),
            ("INCR", "usage: INCR key [number]"), ("INCR a 1 2", "usage: INCR key [number]"),
            ("INCR a 0.5", "INCR adds a whole number of at most 64 bits, not 0.5"),
            ("APPEND a", "usage: APPEND key value"),
            ("CAS a b", "usage: CAS key value EXPECT old | IF version | ABSENT"),
            ("CAS a b EXPECT", "usage: CAS key value EXPECT old | IF version | ABSENT"),
            ("CAS a b ABSENT c", "usage: CAS key value EXPECT old | IF version | ABSENT"),
            ("CAS a b IF c", "a version is two numbers with a point, such as 3.17, not c"),
            ("INCRBYFLOAT a inf", "INCRBYFLOAT adds a number such as 0.1 or -3e2, not inf"),
            ("SETRANGE a -1 b", "an offset is a whole number from 0 on, not -1"),
            ("SETRANGE a 1", "usage: SETRANGE key offset value"), ("PERSIST", "usage: PERSIST key"),
            ("MSET", "usage: MSET key value [key value…]"),
            ("MSET a b c", "usage: MSET key value [key value…]"),
            ("EXPIRE a", "usage: EXPIRE key seconds"),
            ("EXPIRE a x", "a ttl is a positive number of seconds, such as 30 or 0.5, not x"),
            ("REPAIR x", "usage: REPAIR [-accept-loss|-accept-incomplete|-take id]"),
            ("REPAIR -take", "usage: REPAIR [-accept-loss|-accept-incomplete|-take id]"),
            ("REPLICAS many", "usage: REPLICAS [n [-when-possible] [-dry-run]]"),
            ("REPLICAS 5 -dry-run -dry-run", "usage: REPLICAS [n [-when-possible] [-dry-run]]"),
            ("REPLICAS -dry-run", "usage: REPLICAS [n [-when-possible] [-dry-run]]"),
            ("UNPIN", "usage: UNPIN slot|key [-dry-run]"), ("UNPIN a -now", "usage: UNPIN slot|key [-dry-run]"),
            ("MOVE a -dry-run", "usage: MOVE slot|key id, or MOVE slot|key -copies id,id,…; also with -dry-run"),
            ("MOVE a b,c", "usage: MOVE slot|key id, or MOVE slot|key -copies id,id,…; also with -dry-run"),
            ("LEAVE", "usage: LEAVE id [-dry-run | -cancel]"),
            ("LEAVE a -now", "usage: LEAVE id [-dry-run | -cancel]"),
            ("PLAN -join a -leave b", "usage: PLAN [-join id [-weight n] [-zone name] | -leave id]"),
            ("PLAN -weight 2", "usage: PLAN [-join id [-weight n] [-zone name] | -leave id]"),
            ("FOO", "unknown command FOO; HELP shows all"),
            ("status now", "usage: STATUS [-details] [-wait settled [-nodes N] [-timeout TIME]]: unexpected argument now"),
        ] {
            XCTAssertThrowsError(try parse(line), line) { XCTAssertEqual($0 as? UsageError, UsageError(message)) }
        }
        for ttl in ["0", "-1", "x", "1.2345", ".5", "5.", "99999999999999999999", "3153600001", "0.000"] {
            XCTAssertThrowsError(try parse("SET a b TTL \(ttl)"), ttl)
        }
    }

    func test_backupAndRestore_takeTheirFilesAndFlags() throws {
        XCTAssertEqual(try parse("backup a -rate 2MB"), .backup(BackupQuestion(files: ["a"], bytesPerSecond: 2_000_000)))
        XCTAssertEqual(try parse("BACKUP -rate 2MB -"), .backup(BackupQuestion(files: ["-"], bytesPerSecond: 2_000_000)))
        XCTAssertEqual(
            try parse("backup b -since a -rate 0"), .backup(BackupQuestion(files: ["b"], bytesPerSecond: 0, since: "a")))
        XCTAssertEqual(try parse("restore - -prefix 'a b'"), .restore(BackupQuestion(files: ["-"], prefix: "a b")))
        XCTAssertEqual(try parse("restore a b -prefix c d"), .restore(BackupQuestion(files: ["a", "b", "d"], prefix: "c")))
        XCTAssertEqual(try parse("restore -help"), .help(about: "RESTORE"))
        for line in [
            "backup", "backup a b", "backup a -prefix b", "restore", "restore a -rate", "restore a -since b", "restore - -",
        ] {
            XCTAssertThrowsError(try parse(line), line)
        }
    }
}
