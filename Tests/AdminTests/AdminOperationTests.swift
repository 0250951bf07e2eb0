import TorcAdmin
import XCTest

final class AdminOperationTests: XCTestCase {
    func test_commands_areWrittenAsTheyAreRead_andHaveTheirEffect() throws {
        let commands: [AdminOperation.Effect: [String]] = [
            .status: ["PINS", "REPLICAS", "HISTORY", "QUERY -1", "PLAN"],
            .read: ["PLAN -leave n1", "REPLICAS 5 -dry-run", "LEAVE n1 -proof", "REPAIR", "INSPECT", "INSPECT n1"],
            .write: [
                "REPLICAS 5", "RING timeout=1", "PIN 7 n1", "UNPIN 7", "LEAVE n1", "LEAVE n1 -cancel", "FORGET n1",
                "FORGET n1 -even-if-alive", "REPAIR -accept-loss", "REPAIR -accept-incomplete", "REPAIR -take n1", "PURGE",
                "DRAIN n1", "UNDRAIN n1", "RING leader-zone=eu%20west%", "RING leader-zone=",
            ],
        ]
        for (effect, texts) in commands {
            for text in texts {
                XCTAssertEqual(try AdminOperation.read(text.lowercased()).command, text)
                XCTAssertEqual(try AdminOperation.read(text).effect, effect, text)
            }
        }
    }

    func test_malformedCommands_areRefused() {
        for text in ["", "LEAVE", "LEAVE n/1", "LEAVE n1 -now", "FORGET", "FORGET n1 -dry-run", "QUERY x", "PINS 1", "PURGE 1"] {
            XCTAssertThrowsError(try AdminOperation.read(text), text)
        }
    }

    func test_secret_keepsItsOrderAsItIs_andIsNeverQuoted() throws {
        let operation = try AdminOperation.read("secret n1 ADD aB -dry-run")
        XCTAssertEqual(operation, .secret(id: "n1", order: "ADD aB -dry-run"))
        XCTAssertEqual(operation.command, "SECRET n1 ADD aB -dry-run")
        XCTAssertEqual(operation.effect, .write)
        XCTAssertThrowsError(try AdminOperation.read("SECRET aB")) {
            XCTAssertEqual($0 as? BadCommand, AdminOperation.badSecretOrder)
        }
    }
}
