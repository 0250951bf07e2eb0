import Foundation
import XCTest

/// The short form of `scripts/torture`: the long one takes minutes (docs/design/testing.md).
final class TortureTests: IntegrationTestCase {
    func test_ringUnderEveryKindOfFault_keepsEveryLaw() throws {
        let process = try torture(["-seed", "1", "-time", "30s"])
        XCTAssertEqual(process.exitCode, 0, process.output + process.errors)
        XCTAssertEqual(process.outputLines.last, "verdict: every law was kept", process.output)
        for idle in ["scripts: 0 ", "collections: 0 ", "relocations: 0 swaps", ", 0 moves", "transactions: 0 ", ", 0 audits"] {
            XCTAssertFalse(process.output.contains(idle), process.output)
        }
    }

    /// Half a minute has about ten faults, and the seed above draws none of these.
    func test_ringUnderPartitionsJoinsAndLeaves_keepsEveryLaw() throws {
        let process = try torture(["-seed", "200", "-time", "20s", "-faults", "partition,join,leave"])
        XCTAssertEqual(process.exitCode, 0, process.output + process.errors)
        XCTAssertEqual(process.outputLines.last, "verdict: every law was kept", process.output)
    }

    /// That it can fail: nodes that do again what is sent again, and clients that hang up on one of fifty writes.
    func test_nodesWithADefect_areFound() throws {
        let process = try torture(
            ["-seed", "1", "-time", "10s", "-nodes", "3", "-clients", "24", "-faults", "kill"],
            environment: ["TORC_DEFECT": "apply-twice"])
        let counts = try XCTUnwrap(process.output.firstMatch(of: /(\d+) sent again \((\d+) since/), process.output)
        XCTAssertGreaterThanOrEqual(Int(counts.1) ?? 0, Int(counts.2) ?? .max, "a client hung up and did not resend")
        XCTAssertEqual(process.exitCode, 1, process.output)
        // Of a counter mostly; of whichever key was done twice first.
        XCTAssertTrue(process.output.contains("VIOLATION of \""), process.output)
        let check = try start(Programs.torture, ["check", "\(folder)/torture/history.txt"])
        XCTAssertEqual(try check.waitForExit(), 1, check.output)
    }
}
