import TorcRedis
import XCTest

@testable import TorcConnections
@testable import TorcServer

final class LoginQueueTests: XCTestCase {
    private static let right = LoginQueue.Verdict.right(PasswordHash(salt: [1], hash: [2]))
    private var now: UInt64 = 0
    private lazy var queue = LoginQueue { [unowned self] in now }
    private var hashing: [() -> Void] = []
    private var hashed: [String] = []
    private var verdicts: [LoginQueue.Verdict] = []

    @discardableResult
    private func add(_ password: String, from source: Int = 1, user: String = "a") -> LoginQueue.Try {
        let new = LoginQueue.Try(
            fingerprint: Array((user + password).utf8),
            hash: { [unowned self] take in
                hashed.append(password)
                hashing.append { take(password == "right" ? Self.right : .wrong) }
            }, take: { [unowned self] in verdicts.append($0) })
        queue.add(new, source: source, user: Array(user.utf8))
        return new
    }

    /// A hash takes 50 ms.
    private func run(for milliseconds: UInt64) {
        for _ in 0..<milliseconds / 50 {
            now += 50
            XCTAssertLessThanOrEqual(hashing.count, 1)
            hashing.popLast()?()
            queue.onTick()
        }
    }

    private func rememberRight(of user: String = "a") {
        add("right", user: user)
        run(for: 50)
        (verdicts, hashed) = ([], [])
    }

    func test_pool_ofOnePassword_takesOneHash() {
        for _ in 0..<1_000 { add("right") }
        run(for: 50)
        XCTAssertEqual(verdicts, Array(repeating: Self.right, count: 1_000))
        XCTAssertEqual(hashed, ["right"])
    }

    func test_guesser_whoHangsUpWhenTheAnswerIsNotQuick_learnsNothingFromWhatIsRemembered() {
        rememberRight()
        for step in 0..<1_200 {
            add("guess \(step)").cancel()
            add("right").cancel()
            run(for: 50)
        }
        XCTAssertEqual(verdicts, [])
        XCTAssertLessThan(hashed.count, 70)
    }

    func test_guesser_holdsUpNeitherAnotherAddressNorAnotherUser() {
        for user in ["a", "b"] { rememberRight(of: user) }
        for step in 0..<100 { add("guess \(step)") }
        add("right", from: 2)
        add("right", user: "b")
        XCTAssertEqual(verdicts, [Self.right, Self.right])
    }

    func test_hashes_goToEachAddressInTurn() {
        for step in 0..<1_000 { add("guess", user: "user \(step)") }
        add("right", from: 2)
        run(for: 150)
        XCTAssertEqual(verdicts.last, Self.right)
    }

    func test_oldPassword_triedAgainAndAgain_isAnsweredLateAndHoldsNobody() {
        rememberRight()
        for _ in 0..<100 { add("old") }
        add("right")
        run(for: 50)
        XCTAssertEqual(verdicts, [.wrong, .wrong, .wrong, Self.right])
        XCTAssertEqual(hashed, ["old"])
    }

    func test_everyTry_isAnsweredInTime_andThenForgotten() {
        for step in 0..<100 { add("guess \(step)") }
        run(for: LoginQueue.patience + 500)
        XCTAssertEqual(verdicts.count, 100)
        XCTAssertEqual(verdicts.last, .busy)
        run(for: LoginQueue.forgiveAfter + 2_000)
        XCTAssertTrue(queue.isIdle)
    }
}
