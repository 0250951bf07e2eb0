import Foundation
import XCTest

/// Plays each file of Tests/Transcripts: a line that begins with `>` is a command of `Scenario`, and the lines below it are its output.
/// With TORC_REWRITE=1 the files get the actual output, to be reviewed as a diff.
final class TranscriptTests: XCTestCase {
    func test_transcripts_played_giveTheirOutput() throws {
        let folder = URL(fileURLWithPath: #filePath).deletingLastPathComponent().appendingPathComponent("../Transcripts")
            .standardized
        let files = try FileManager.default.contentsOfDirectory(at: folder, includingPropertiesForKeys: nil)
        XCTAssertFalse(files.isEmpty)
        for file in files {
            let expected = try String(contentsOf: file, encoding: .utf8).components(separatedBy: "\n")
            let scenario = Scenario()
            let actual = try expected.filter { !$0.hasPrefix(" ") }.flatMap { line in
                try [line] + (line.hasPrefix(">") ? scenario.play(line.dropFirst()).map { "  " + $0 } : [])
            }
            if ProcessInfo.processInfo.environment["TORC_REWRITE"] != nil {
                try actual.joined(separator: "\n").write(to: file, atomically: true, encoding: .utf8)
            } else if actual != expected {
                let same = zip(actual, expected).prefix(while: ==).count
                XCTFail("\(file.lastPathComponent):\(same + 1) now reads\n\(actual[same...].prefix(8).joined(separator: "\n"))")
            }
        }
    }
}
