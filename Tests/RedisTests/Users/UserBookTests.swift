import TorcBase
import TorcProtocol
import TorcRequests
import XCTest

@testable import TorcRedis

/// What rules allow is compared with redis-server, in Tests/Clients/test_rules.py.
final class UserBookTests: XCTestCase {
    private struct Hasher: PasswordHasher {
        func digest(of password: [UInt8]) -> [UInt8] { Array((password + [UInt8](repeating: 0, count: 32)).prefix(32)) }
        func newSalt() -> [UInt8] { [UInt8](repeating: 7, count: PasswordHash.saltBytes) }
        func hash(of digest: [UInt8], salt: [UInt8]) -> PasswordHash? { PasswordHash(salt: salt, hash: digest) }
    }

    private var book = UserBook(tokenKey: [UInt8](repeating: 1, count: UserBook.tokenKeyBytes))

    private func words(_ line: String) -> [[UInt8]] { line.split(separator: " ").map { Array($0.utf8) } }
    private func set(_ rules: String) throws { try book.set([0x75], words(rules), Hasher()) }

    func test_anyRules_areRefusedWhole_orReadBackAsTheyWere() throws {
        let pieces = words("+ - + ~ % R W & ( ) | @ * [ \\ > < # ! all get config a.b read on reset") + [[0], [10], [32], [255]]
        var random = Random(seed: 1)
        for _ in 0..<5_000 {
            let rules = (0..<2).map { _ in (0..<random.next() % 5).flatMap { _ in pieces.randomElement(using: &random) ?? [] } }
            let before = book.bytes
            do { try book.set([0x75], rules, Hasher()) } catch { XCTAssertEqual(book.bytes, before) }
            XCTAssertEqual(try UserBook(book.bytes).bytes, book.bytes, "\(rules)")
            if before.count > 400 { try set("reset") }
        }
    }

    func test_damagedBook_neverTraps() throws {
        try set("on >a ~a* &b +@read +select|1 (%W~b +set)")
        let bytes = book.bytes
        for index in bytes.indices {
            XCTAssertThrowsError(try UserBook(Array(bytes[..<index])))
            for byte: UInt8 in [0, 10, 255] {
                var (other, writer) = (bytes, RESPWriter(.two))
                other[index] = byte
                (try? UserBook(other))?.writeList(to: &writer)
            }
        }
    }

    func test_commandOfALaterRelease_isKeptAndMeansNothing() {
        let text = Array("~* &* -@all +later +get".utf8)
        XCTAssertEqual(Rights(bytes: text).bytes, text)
        XCTAssertNil(Rights(bytes: text).denial(of: RESPCommand(words("get a")), in: .zero))
        XCTAssertNotNil(Rights(bytes: text).denial(of: RESPCommand(words("later")), in: .zero))
    }

    func test_onlyWhoMayDoEverything_goesUnchecked() throws {
        for rules in ["~* &* +@all -debug", "%R~* &* +@all", "~* +@all", "~* &* +@fast", "~* &* (+@all)"] {
            try set("reset " + rules)
            XCTAssertNotNil(book[[0x75]]?.rights, rules)
        }
        try set("+@all")
        XCTAssertNil(book[[0x75]]?.rights)
    }

    func test_user_isBounded() throws {
        for number in 0..<User.passwordsMax { try set(">\(number)") }
        XCTAssertThrowsError(try set(">more"))
        XCTAssertThrowsError(try set("~" + String(repeating: "a", count: User.rulesBytesMax)))
    }
}
