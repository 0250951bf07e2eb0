import TorcModel
import TorcRedis
import TorcRequests

/// An entry of a node's slow log, for the dashboard.
package struct SlowCommand: Equatable {
    package let time: Timestamp
    package let microseconds: Int64
    package let database: UInt8
    /// Shortened, and without passwords.
    package let arguments: [[UInt8]]
    package let client: String

    package init(time: Timestamp, microseconds: Int64, database: UInt8, arguments: [[UInt8]], client: String) {
        (self.time, self.microseconds, self.database) = (time, microseconds, database)
        (self.arguments, self.client) = (arguments, client)
    }

    /// False if the log may have dropped or truncated a key.
    package var hasAllKeys: Bool {
        guard let name = arguments.first, arguments.count < RESPCommand.wordsKeptMax else { return false }
        let keys: [[UInt8]] = CommandTable.find(name[...])?.keys(of: RESPCommand(arguments)) ?? []
        return keys.allSatisfy { $0.count <= RESPCommand.bytesKeptMax }
    }
}
