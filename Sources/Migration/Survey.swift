import Glibc
import TorcConsole
import TorcRDB
import TorcSnapshot

/// What a snapshot holds, found out before anything is written.
package struct Survey {
    private static let examplesMax: Int = 20
    /// What `maxmemory` counts for a key beside its name and value.
    private static let keyOverheadBytes: UInt64 = 64

    /// For each of the source's databases.
    private(set) var keyCounts: [Int: Int] = [:]
    package private(set) var bytes: UInt64 = 0
    private(set) var libraries: [[UInt8]] = []
    private(set) var unsupportedCount: Int = 0
    /// For each database: about what its unexpired keys count against `maxmemory`, and the commands that write them.
    private(set) var liveBytes: [Int: UInt64] = [:]
    package private(set) var commands: [Int: Set<String>] = [:]
    private let now: UInt64 = UInt64(clamping: time(nil)) * 1_000
    private var examples: [String] = []
    private var modules: Set<String> = []

    var keyCount: Int { keyCounts.values.reduce(0, +) }

    package mutating func add(_ record: RDBRecord) {
        switch record {
        case .library(let text): libraries.append(text)
        case .moduleData(let module): modules.insert(module)
        case .key(let key):
            if let obstacle = key.obstacle {
                unsupportedCount += 1
                if examples.count < Self.examplesMax { examples.append("\(key.keyName): \(obstacle)") }
            } else if case .value(let value) = key.content {
                keyCounts[key.database, default: 0] += 1
                let size: UInt64 = UInt64(key.name.count + value.byteCount)
                bytes += size
                if key.expiry ?? .max > now { liveBytes[key.database, default: 0] += size + Self.keyOverheadBytes }
                commands[key.database, default: []].formUnion(KeyCommands().names(for: value, expires: key.expiry != nil))
            }
        }
    }

    package var summary: String {
        let functions: String = libraries.isEmpty ? "" : " and \(Amount.count(libraries.count, "library")) of functions"
        return "\(Amount.count(keyCount, "key")) (\(Amount.bytes(bytes)))\(functions)"
    }

    var unsupportedLines: [String] {
        examples
            + (unsupportedCount > examples.count ? ["and \(Amount.count(unsupportedCount - examples.count, "more key"))"] : [])
    }

    var moduleLines: [String] { modules.sorted().map { "what the module \($0) keeps outside of keys is left out" } }
}
