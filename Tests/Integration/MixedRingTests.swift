import Foundation
import XCTest

final class MixedRingTests: IntegrationTestCase {
    /// As during a rolling upgrade: server1 and server3 begin with the last release, and one of them keeps it.
    func test_mixedRingWithTheLastRelease_keepsEveryLaw() throws {
        let build = try start(Programs.package.appendingPathComponent("scripts/build-release").path, [])
        XCTAssertEqual(try build.waitForExit(within: .seconds(1500)), 0, build.errors)
        let previous = try XCTUnwrap(build.outputLines.last)
        let process = try torture(
            ["-time", "30s", "-nodes", "3", "-seed", "1", "-previous", previous, "-faults", "kill,restart,pause,partition"])
        XCTAssertEqual(process.exitCode, 0, process.output + process.errors)
        XCTAssertFalse(process.output.contains("collections: 0 "), process.output)
    }
}
