import XCTest

extension IntegrationTestCase {
    /// Runs `torc-torture` to its end.
    func torture(_ flags: [String], environment: [String: String] = [:]) throws -> ChildProcess {
        let process = try start(
            Programs.torture, ["-dir", "\(folder)/torture", "-bin", Programs.folder] + flags, environment: environment)
        _ = try process.waitForExit(within: .seconds(300))
        if process.exitCode == 0, let line = process.outputLines.first(where: { $0.contains("partitions are skipped") }) {
            throw XCTSkip(line)
        }
        return process
    }
}
