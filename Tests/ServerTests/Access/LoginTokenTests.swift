import TorcRedis
import XCTest

@testable import TorcConnections
@testable import TorcServer

final class LoginTokenTests: XCTestCase {
    private let password = PasswordHash(salt: [1], hash: [2])

    private func book(key: UInt8) -> UserBook {
        var book = UserBook(tokenKey: [key])
        book.protect(with: password, resets: false)
        return book
    }

    func test_token_holdsOnlyUnchanged_inItsRing_untilItsEnd() throws {
        let (login, own) = (Login(user: User.defaultName, proof: password), book(key: 1))
        let text = try LoginToken(for: login, in: own, at: 100).text
        XCTAssertEqual(LoginToken(text: text)?.login(in: own, at: 99 + LoginToken.lifeSeconds), login)
        XCTAssertNil(LoginToken(text: text)?.login(in: own, at: 100 + LoginToken.lifeSeconds))
        XCTAssertNil(LoginToken(text: text)?.login(in: book(key: 2), at: 100))
        for index in text.indices {
            var other = text
            other[index] ^= 1
            for wrong in [other, Array(text[..<index])] { XCTAssertNil(LoginToken(text: wrong)?.login(in: own, at: 100)) }
        }
    }

    func test_token_ofTheTimeWithoutAPassword_endsWithIt() {
        XCTAssertNil(try LoginToken(for: .anonymous, in: UserBook(tokenKey: [1]), at: 0).login(in: book(key: 1), at: 0))
    }
}
