import TorcCommands
import TorcModel
import TorcRequests
import TorcTestSupport
import XCTest

@testable import TorcRedis

/// What COMMAND says fits what the commands do.
final class CommandTableTests: XCTestCase {
    func test_commandName_ignoresTheCaseOfASCIILettersOnly() {
        func name(_ bytes: [UInt8]) -> CommandName? { bytes.withUnsafeBytes { CommandName($0) } }
        for count in [1, 7, 8, 9, 16, 17, 24] {
            for index in 0..<count {
                for byte in UInt8.min...UInt8.max where byte & 0x20 == 0 {
                    var (upper, lower) = ([UInt8](repeating: 0x5A, count: count), [UInt8](repeating: 0x7A, count: count))
                    (upper[index], lower[index]) = (byte, byte | 0x20)
                    XCTAssertEqual(name(upper) == name(lower), (0x41...0x5A).contains(byte), "\(upper)")
                }
            }
        }
    }

    func test_evidentSlot_isThatOfTheOnlyKey() throws {
        let cases: [(line: String, key: String?, mayWait: Bool)] = [
            ("MSETEX 1 a v EX 5", "a", false), ("MSETEX 2 a v b v", nil, false), ("FCALL f 1 a b", "a", false),
            ("FCALL f 0 a", nil, false), ("ZUNIONSTORE a 1 b", nil, false), ("XREAD COUNT 1 STREAMS a 0", "a", false),
            ("XREAD STREAMS a streams 0 0", nil, false), ("XREADGROUP GROUP g c Block 0 STREAMS a >", "a", true),
            ("BLMPOP 0 1 a LEFT", "a", true),
        ]
        for (line, key, mayWait) in cases {
            let words = line.split(separator: " ").map { word in
                let copy = UnsafeMutableRawBufferPointer.allocate(byteCount: word.utf8.count, alignment: 1)
                copy.copyBytes(from: word.utf8)
                return UnsafeRawBufferPointer(copy)
            }
            defer { for word in words { word.deallocate() } }
            let info = try XCTUnwrap(CommandTable.find(words[0]))
            words.withUnsafeBufferPointer {
                XCTAssertEqual(info.evidentSlot(of: $0, in: .zero), key.map { Slot(key: Array($0.utf8)) }, line)
                XCTAssertEqual(info.mayWait(with: $0), mayWait, line)
            }
        }
    }

    private let samples = [
        "delex a", "delifeq a 1", "digest a", "increx a", "msetex 2 a 1 b 2 ex 9",
        "get k", "set k v", "set k v EX 5 GET", "setnx k v", "setex k 5 v", "psetex k 5 v", "getset k v", "getdel k", "getex k",
        "getex k EX 5", "mget a b c", "mset a 1 b 2", "msetnx {k}a 1 {k}b 2", "strlen k", "append k v", "setrange k 1 v",
        "getrange k 0 1", "substr k 0 1", "incr k", "decr k", "incrby k 1", "decrby k 1", "incrbyfloat k 1", "setbit k 1 1",
        "getbit k 1", "bitcount k", "bitcount k 0 1 BIT", "bitpos k 1", "bitpos k 1 0 1", "del a b", "unlink a b", "exists a b",
        "touch a b", "type k", "copy {k}a {k}b", "copy {k}a {k}b REPLACE", "rename {k}a {k}b", "renamenx {k}a {k}b", "rename k k",
        "object encoding k", "memory usage k", "memory usage k samples 5", "expire k 5", "pexpire k 5 NX", "expireat k 5",
        "pexpireat k 5",
        "ttl k", "pttl k", "expiretime k", "pexpiretime k", "persist k", "move k 2", "swapdb 0 0",
    ]

    func test_pagesAndCommands_belongTogether() {
        let names = Array(Handlers.all.keys) + [SessionCommand.table, ScriptCommand.table, NodeCommand.table].flatMap(\.keys)
        XCTAssertEqual(Set(names), Set(CommandTable.all.map(\.name)), "each command has a page")
        XCTAssertEqual(names.count, CommandTable.all.count)
        for info in CommandTable.all { XCTAssertEqual(CommandTable.pages[info.place].name, info.name) }
        XCTAssertEqual(CommandTable.pages.prefix(2).map(\.name), ["get", "set"], "where plain commands are counted")
        for page in CommandPage.all where !page.beneath.isEmpty {
            let help = Help.text(of: page.name.uppercased())
            for command in page.beneath {
                let name = command.name.uppercased().split(separator: "|").last.map(String.init) ?? ""
                XCTAssertTrue(help.contains { $0.split(separator: " ").first.map(String.init) == name }, command.name)
            }
        }
    }

    func test_words_areReadAsManualsWriteThem() {
        let items = CommandArgument.parse("key [when(NX|XX)] [EX seconds:integer] pair(name:key value)... [own=OWN] a:b:string")
        XCTAssertEqual(items.map(\.name), ["key", "when", "seconds", "pair", "own", "a:b"])
        XCTAssertEqual(items.map(\.kind), ["key", "oneof", "integer", "block", "pure-token", "string"])
        XCTAssertEqual(items.map(\.token), [nil, nil, "EX", nil, "OWN", nil])
        XCTAssertEqual(items.map(\.isOptional), [false, true, true, false, true, false])
        XCTAssertEqual(items.map(\.isMultiple), [false, false, false, true, false, false])
        XCTAssertEqual(items[1].parts.map(\.token), ["NX", "XX"])
        XCTAssertEqual(items[3].parts.map(\.kind), ["key", "string"])
    }

    func test_names_areUnique_short_andFoundInAnyCase() throws {
        XCTAssertEqual(Set(CommandTable.all.map(\.name)).count, CommandTable.all.count)
        for info in CommandTable.all {
            XCTAssertLessThanOrEqual(info.name.utf8.count, 24, info.name)
            XCTAssertEqual(info.name, info.name.lowercased())
            for name in [info.name, info.name.uppercased(), info.name.capitalized] {
                XCTAssertEqual(CommandTable.find(Array(name.utf8)[...])?.name, info.name)
            }
            XCTAssertNil(CommandTable.find(Array((info.name + "\0").utf8)[...]))
            XCTAssertNil(CommandTable.find(Array(("\0" + info.name).utf8)[...]))
            XCTAssertNil(Unsupported.reason(info.name), "\(info.name) is served")
        }
        XCTAssertNil(CommandTable.find([]))
    }

    func test_everyCommandOnKeys_touchesTheKeysThatItNames() throws {
        var seen: Set<String> = []
        for sample in samples {
            let command = RESPCommand(sample.split(separator: " ").map { Array($0.utf8) })
            let info = try XCTUnwrap(CommandTable.find(command.slice(0)), sample)
            seen.insert(info.name)
            XCTAssertTrue(info.accepts(count: command.count), sample)
            // In database 1, where any keys may meet.
            let database = Database(number: 1)
            var (read, written) = (Set<[UInt8]>(), Set<[UInt8]>())
            let old = Entry(value: [0x31], version: .zero, timestamp: Timestamp(milliseconds: 1), expiry: nil)
            let outcome = DictionaryView().run(
                Procedure([command], in: database, .two, isWrite: true), in: database.slot(of: []), as: .zero, at: old.timestamp
            ) { name in
                read.insert(database.key(of: name))
                return info.name.hasSuffix("setnx") ? nil : old
            } write: { name, _ in
                written.insert(database.key(of: name))
            }
            XCTAssertEqual(outcome.procedureReply == nil, info.name == "move", "\(sample): only MOVE leaves its slot")
            XCTAssertEqual(Set(info.name == "move" ? [] : info.keys(of: command)), read.union(written), sample)
            if !written.isEmpty { XCTAssertTrue(info.isWrite, sample) }
            XCTAssertEqual(info.isWrite, info.page(of: command)?.flags.contains("readonly") == false, sample)
        }
        let onKeys = CommandTable.all.filter(\.isOnStrings)
        XCTAssertEqual(seen, Set(onKeys.map(\.name)), "each has a sample")
    }

    func test_keys_areFoundWhereverTheyStand() throws {
        let cases = [
            ("blpop a b 0", "a b"), ("lcs a b LEN", "a b"), ("bitop and a b c", "a b c"), ("pfmerge a", "a"),
            ("zunionstore a 2 b c WEIGHTS 1 2", "a b c"), ("blmpop 0 1 a LEFT", "a"), ("zunion 3 a b", ""), ("zunion -1 a", ""),
            ("xread COUNT 1 STREAMS a streams 0 0", "a streams"), ("xread COUNT 1 a", ""), ("xread COUNT 1 STREAMS", ""),
            ("xreadgroup COUNT 1 GROUP streams streams STREAMS a >", "a"), ("xgroup create a g $", "a"),
            ("sort a GET store STORE b STORE c", "a c"), ("sort a STORE", "a"),
            ("georadius a 1 1 1 m STOREDIST store ASC", "a store"),
        ]
        for (line, keys) in cases {
            let command = RESPCommand(line.utf8.split(separator: 0x20).map(Array.init))
            let found = try XCTUnwrap(CommandTable.find(command.slice(0))).keys(of: command)
            XCTAssertEqual(found.map { $0[...].text }.joined(separator: " "), keys, line)
        }
    }

    func test_arity_isWhatIsTaken() throws {
        for info in CommandTable.all {
            XCTAssertNotEqual(info.arity, 0)
            XCTAssertFalse(info.accepts(count: 0))
            XCTAssertTrue(info.accepts(count: abs(info.arity)))
            XCTAssertEqual(info.accepts(count: abs(info.arity) + 1), info.arity < 0)
            XCTAssertFalse(info.accepts(count: abs(info.arity) - 1))
            // Without a channel it means all of them; PFMERGE needs no source.
            for range in info.page.keys where info.name != "sunsubscribe" && info.name != "pfmerge" && range.search == .fixed {
                XCTAssertGreaterThan(abs(info.arity), range.first, info.name)
            }
        }
    }

    func test_command_answersOfEach_andOfNone() throws {
        let client = TestSession()
        XCTAssertEqual(try client("COMMAND COUNT"), ":\(CommandTable.all.count)")
        XCTAssertTrue(try client("COMMAND").hasPrefix("*\(CommandTable.all.count) *10 "))
        XCTAssertTrue(try client("COMMAND INFO get nosuch").hasPrefix("*2 *10 $3 get :2 "))
        try client.check([
            ("COMMAND GETKEYS mset a 1 b 2", "*2 $1 a $1 b"), ("COMMAND GETKEYS set a 1", "*1 $1 a"),
            ("COMMAND GETKEYS nosuch a", "-ERR Invalid command specified"),
            ("COMMAND GETKEYS get", "-ERR Invalid number of arguments specified for command"),
            ("COMMAND GETKEYS get a b", "-ERR Invalid number of arguments specified for command"),
            ("COMMAND GETKEYS ping a", "-ERR The command has no key arguments"),
            ("COMMAND GETKEYS object encoding a", "*1 $1 a"),
            ("COMMAND GETKEYS object help", "-ERR The command has no key arguments"),
            ("COMMAND GETKEYSANDFLAGS set a 1", "*1 *2 $1 a *2 +OW +update"),
            ("COMMAND GETKEYSANDFLAGS set a 1 get", "*1 *2 $1 a *3 +RW +access +update"),
            ("COMMAND GETKEYSANDFLAGS rename a b", "*2 *2 $1 a *3 +RW +access +delete *2 $1 b *2 +OW +update"),
            ("COMMAND LIST FILTERBY PATTERN GE?", "*1 $3 get"),
            ("COMMAND LIST FILTERBY PATTERN CLIENT|i*", "*2 $9 client|id $11 client|info"),
            ("COMMAND LIST FILTERBY ACLCAT Transaction", "*5 $5 multi $4 exec $7 discard $7 unwatch $5 watch"),
            ("COMMAND HELP x", "-ERR wrong number of arguments for 'command|help' command"),
        ])
    }

    func test_whatIsMissing_saysWhatIsNotThere_andWhereTheManualSaysWhatIs() throws {
        let client = TestSession()
        let manual = ": docs/reference/differences.md#what-is-not-there)"
        try client.check([
            ("NOSUCH a", "-ERR unknown command 'NOSUCH', with args beginning with: 'a' "),
            (
                "SHUTDOWN a",
                "-ERR unknown command 'SHUTDOWN', with args beginning with: 'a' (a node of Torc is ended by a signal\(manual)"
            ),
            ("JSON.SET a", "-ERR unknown command 'JSON.SET', with args beginning with: 'a' (Torc loads no modules\(manual)"),

            ("CLIENT nosuch", "-ERR unknown subcommand 'nosuch'. Try CLIENT HELP."),
            (
                "SCRIPT DEBUG yes",
                "-ERR unknown subcommand 'DEBUG'. Try SCRIPT HELP. (Torc has no debugger for scripts\(manual)"
            ),
        ])
    }
}
