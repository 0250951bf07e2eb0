import TorcRequests

/// What a FUNCTION command asks.
package enum FunctionCommand: Equatable {
    /// What FUNCTION RESTORE does about the libraries that are there.
    package enum Policy { case append, replace, flush }

    case load([UInt8], replaces: Bool)
    case restore([UInt8], Policy)
    case delete([UInt8])
    case list(pattern: [UInt8]?, withCode: Bool)
    case flush, dump, stats, kill

    /// - Precondition: the subcommand is known, and has enough words.
    package init(_ command: RESPCommand) throws(RedisFault) {
        switch command.slice(1).text.lowercased() {
        case "load":
            if let other = (2..<command.count - 1).first(where: { !command.slice($0).means("replace") }) {
                throw RedisFault("ERR Unknown option given: ", command.slice(other))
            }
            self = .load(command[command.count - 1], replaces: command.count > 3)
        case "restore": self = .restore(command[2], try Self.policy(of: command))
        case "delete": self = .delete(command[2])
        case "list": self = try Self.list(command)
        case "flush":
            guard command.count <= 3 else { throw .unknownForm(command.slice(1), of: "FUNCTION") }
            guard NodeCommand.isFlush(command, from: 2) else {
                throw RedisFault("ERR FUNCTION FLUSH only supports SYNC|ASYNC option")
            }
            self = .flush
        case "dump": self = .dump
        case "stats": self = .stats
        case "kill": self = .kill
        default: throw .unknownForm(command.slice(1), of: "FUNCTION")
        }
    }

    private static func policy(of command: RESPCommand) throws(RedisFault) -> Policy {
        guard command.count <= 4 else { throw .unknownForm(command.slice(1), of: "FUNCTION") }
        if command.count == 3 || command.slice(3).means("append") { return .append }
        if command.slice(3).means("replace") { return .replace }
        if command.slice(3).means("flush") { return .flush }
        throw RedisFault("ERR Wrong restore policy given, value should be either FLUSH, APPEND or REPLACE.")
    }

    private static func list(_ command: RESPCommand) throws(RedisFault) -> FunctionCommand {
        var (pattern, withCode, index): ([UInt8]?, Bool, Int) = (nil, false, 2)
        while index < command.count {
            if !withCode, command.slice(index).means("withcode") {
                withCode = true
            } else if pattern == nil, command.slice(index).means("libraryname") {
                index += 1
                guard index < command.count else { throw RedisFault("ERR library name argument was not given") }
                pattern = command[index]
            } else {
                throw RedisFault("ERR Unknown argument ", command.slice(index))
            }
            index += 1
        }
        return .list(pattern: pattern, withCode: withCode)
    }
}
