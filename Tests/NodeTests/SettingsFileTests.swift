import TorcFlags
import TorcServer
import XCTest

@testable import torc_node

/// What a file of settings says, and what is said of one that is wrong.
final class SettingsFileTests: XCTestCase {
    private func read(_ text: String) throws -> SettingsFile {
        try SettingsFile("t.toml", bytes: Array(text.utf8), flags: NodeCommand.flags.flags)
    }

    private func assertRefused(_ text: String, _ message: String, line: UInt = #line) {
        XCTAssertThrowsError(try read(text), line: line) { XCTAssertEqual(($0 as? SettingsError)?.message, message, line: line) }
    }

    private let sample = """
        replicas = 5  # a comment
        join = ["a:1", "b:2"]
        memory = "4GiB"
        backlog = 1048576
        insecure = true
        zone = 'rack 1'

        """

    func test_settings_areWhatTheCommandLineWouldHave() throws {
        let settings = try read(sample).settings
        XCTAssertEqual(settings.map(\.name), ["replicas", "join", "memory", "backlog", "insecure", "zone"])
        XCTAssertEqual(settings.map(\.text), ["5", "a:1,b:2", "4GiB", "1048576", "true", "rack 1"])
        XCTAssertEqual(settings.map(\.place.line), [1, 2, 3, 4, 5, 6])
    }

    func test_file_howeverItIsSaved_readsTheSame() throws {
        let expected = try read(sample).settings.map(\.text)
        let forms = [
            "\u{FEFF}" + sample, sample.replacingOccurrences(of: "\n", with: "\r\n"),
            "\u{FEFF}" + sample.replacingOccurrences(of: "\n", with: " \r\n"), String(sample.dropLast()), "\n\t\n" + sample,
        ]
        for form in forms { XCTAssertEqual(try read(form).settings.map(\.text), expected, form.debugDescription) }
    }

    func test_unknownKey_namesTheNearest() {
        assertRefused("replicas = 3\nwieght = 2", "t.toml:2:1: unknown key wieght; the nearest is weight")
        assertRefused("  log_level = 'info'", "t.toml:1:3: unknown key log_level; the nearest is log-level")
        assertRefused("colour = 1", "t.toml:1:1: unknown key colour; torc-node -help shows all")
        assertRefused(
            "[server]\nid = 'a'",
            "t.toml:1:2: there is no table [server]: settings stand above all tables, and each node under [[nodes]]")
    }

    func test_wrongType_saysWhatIsRight() {
        assertRefused("replicas = '3'", "t.toml:1:12: replicas is a whole number, without quotes: replicas = 3")
        assertRefused("replicas = 3.5", "t.toml:1:12: replicas is a whole number, without quotes: replicas = 3")
        assertRefused("insecure = 1", "t.toml:1:12: insecure is true or false, without quotes: insecure = true")
        assertRefused("zone = 3", "t.toml:1:8: zone is a text in quotes: zone = \"3\"")
        assertRefused("join = 'a:1,b:2'", "t.toml:1:8: join is a list of texts: join = [\"a:1\", \"b:2\"]")
        assertRefused("fsync = ['never']", "t.toml:1:9: fsync is a text in quotes: fsync = \"always\"")
    }

    func test_badValue_hasItsPlaceAndReason() {
        assertRefused("replicas = 9", "t.toml:1:12: replicas 9: not a whole number from 1 to 7")
        assertRefused("evict-after = 60", "t.toml:1:15: evict-after 60: not a duration such as 500ms, 30s, 1m or 2h, in quotes")
        assertRefused(
            "join = ['a:1',\n  'b']", "t.toml:2:3: join b: not an address host:port, such as localhost:8081 or [::1]:8081")
    }

    func test_noTOML_saysWhatIsRight() {
        assertRefused("fsync = always", "t.toml:1:9: fsync is a text in quotes: fsync = \"always\"")
        assertRefused("a = [1\nb", "t.toml:2:1: expected comma or closing ']', saw 'b'")
        assertRefused("insecure = True # yes", "t.toml:1:12: insecure is true or false, without quotes: insecure = true")
        assertRefused("zone = “rack1”", "t.toml:1:8: quotes are written straight: \"")
        assertRefused("replicas = 3\nreplicas = 3", "t.toml:2:12: cannot redefine existing integer 'replicas'")
        assertRefused("replicas = 3\rweight = 1", "t.toml:1:14: a line ends with LF or CRLF, not with CR alone")
        XCTAssertThrowsError(
            try SettingsFile("t.toml", bytes: Array("zone = 'caf".utf8) + [0xE9, 0x27], flags: NodeCommand.flags.flags)
        ) {
            XCTAssertEqual(($0 as? SettingsError)?.message, "t.toml:1:11: this is not UTF-8; save the file as UTF-8")
        }
    }

    // MARK: Nodes

    private let nodes = "[[nodes]]\nid = 'a'\naddress = 'h:1'\n[[nodes]]\n"

    func test_nodes_haveWhatIsTheirs() throws {
        let file = try read("weight = 2\n\(nodes)id = 'b'\naddress = 'h:2'\nweight = 3\nzone = 'z'\n")
        XCTAssertEqual(file.nodes.map(\.id), ["a", "b"])
        XCTAssertEqual(file.nodes.map(\.address.description), ["h:1", "h:2"])
        XCTAssertEqual(file.nodes[1].settings.map(\.text), ["b", "h:2", "3", "z"])
    }

    func test_twoNodesWithOneIdOrAddress_areRefused() {
        assertRefused(nodes + "id = 'a'\naddress = 'h:2'", "t.toml:5:1: a is the node of line 1 too: each has an id of its own")
        assertRefused(
            nodes + "id = 'b'\naddress = 'H:1'", "t.toml:6:1: H:1 is a's address too, line 1: each has one of its own")
        assertRefused(
            "[[nodes]]\nid='a'\naddress='[::1]:1'\n[[nodes]]\nid='b'\naddress='[0:0::1]:1'",
            "t.toml:6:1: [0:0::1]:1 is a's address too, line 1: each has one of its own")
    }

    func test_nodeThatIsIncomplete_isRefused() {
        assertRefused(nodes + "address = 'h:2'", "t.toml:4:1: this node has no id: id = \"server1\"")
        assertRefused(nodes + "id = 'b'", "t.toml:4:1: b has no address: address = \"10.0.0.1:8081\"")
        assertRefused(nodes + "id = 'b'\naddress = 'h:0'", "t.toml:6:1: others can't reach b at h:0")
        assertRefused(nodes + "id = 'b'\naddr = 'h:2'", "t.toml:6:1: unknown key addr of a node; the nearest is address")
        assertRefused(
            nodes + "fsync = 'never'", "t.toml:5:1: fsync is no setting of one node: write it above the first [[nodes]]")
        assertRefused("[nodes]\nid = 'a'", "t.toml:1:2: each node stands under a line [[nodes]], in two pairs of brackets")
        assertRefused(
            "join = ['h:1']\n" + nodes + "id = 'b'\naddress = 'h:2'",
            "t.toml:1:1: join and [[nodes]] both say who is in the ring: keep one of them")
    }

    // MARK: Files

    func test_fileThatIsNone_isOneLine() throws {
        let folder = FileManager.default.temporaryDirectory.appendingPathComponent("torc-\(UUID().uuidString.prefix(8))")
        try FileManager.default.createDirectory(at: folder, withIntermediateDirectories: true)
        defer { try? FileManager.default.removeItem(at: folder) }
        func assertRefused(_ name: String, _ content: [UInt8]?, _ reason: String, line: UInt = #line) throws {
            let path = folder.appendingPathComponent(name).path
            if let content { try Data(content).write(to: URL(fileURLWithPath: path)) }
            XCTAssertThrowsError(try SettingsText.read(path), line: line) {
                XCTAssertEqual(($0 as? SettingsError)?.message, "\(path): \(reason)", line: line)
            }
        }
        try assertRefused("missing", nil, "No such file or directory")
        try assertRefused("", nil, "Is a directory")
        try assertRefused("empty", [], "is empty")
        try assertRefused("blank", Array("\u{FEFF} \r\n\t".utf8), "is empty")
        try assertRefused(
            "huge", Array(repeating: 0x23, count: 1 << 20 + 1), "has more than 1 MiB, so it is no configuration file")
        for bytes: [UInt8] in [[0x61, 0, 0x3D, 0], [0, 0x61, 0, 0x3D]] {
            try assertRefused("wide", bytes, "has a zero byte; if it is UTF-16, save it as UTF-8")
        }
    }
}
