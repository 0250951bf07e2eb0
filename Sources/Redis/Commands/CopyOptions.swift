import TorcModel
import TorcRequests

/// The options of COPY.
package struct CopyOptions {
    package private(set) var replaces: Bool = false
    package private(set) var database: Database?

    package init(_ command: RESPCommand) throws(RedisFault) {
        var index: Int = 3
        while index < command.count {
            if command.slice(index).means("replace") {
                replaces = true
            } else if command.slice(index).means("db"), index + 1 < command.count {
                index += 1
                database = try command.database(index)
            } else {
                throw .syntax
            }
            index += 1
        }
    }
}
