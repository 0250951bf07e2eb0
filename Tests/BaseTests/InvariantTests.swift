import Foundation
import TorcBase
import XCTest

final class InvariantTests: XCTestCase {
    /// The test starts itself again, as the process that breaks the rule.
    func test_brokenInvariant_stopsTheProcessAndNamesTheRule() throws {
        invariant(true, "this one holds")
        if ProcessInfo.processInfo.environment["BREAKS_INVARIANT"] != nil { return invariant(false, "water runs downhill") }
        let (child, errors) = (Process(), Pipe())
        child.executableURL = URL(fileURLWithPath: "/proc/self/exe")
        child.arguments = ["BaseTests.InvariantTests"]
        child.environment = ProcessInfo.processInfo.environment.merging(["BREAKS_INVARIANT": "1", "SWIFT_BACKTRACE": "enable=no"])
        { $1 }
        (child.standardOutput, child.standardError) = (FileHandle.nullDevice, errors)
        try child.run()
        let text = String(decoding: errors.fileHandleForReading.readDataToEndOfFile(), as: UTF8.self)
        child.waitUntilExit()
        XCTAssertEqual(child.terminationReason, .uncaughtSignal)
        XCTAssertTrue(text.contains("InvariantTests.swift") && text.contains("broken invariant: water runs downhill"), text)
    }
}
