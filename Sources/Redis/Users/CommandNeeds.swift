import TorcRequests

/// What rules look at in a command, worked out once from its page.
final class CommandNeeds: Sendable {
    enum Channels { case none, first, all, patterns }

    /// By place.
    static let all = CommandTable.pages.map(CommandNeeds.init)

    /// It is how one logs in, or goes.
    let isFree: Bool
    /// Without an access: the command's options say it.
    let keys: [(positions: KeyPositions, access: KeyAccess?)]
    let channels: Channels
    let databases: DatabaseRules.Use
    let isSort: Bool
    let isWrite: Bool
    /// True if it changes the ring's settings, users or scripts, or holds all its clients.
    let changesRing: Bool

    private init(_ page: CommandPage) {
        isFree = page.flags.contains("no_auth")
        keys = page.keys.filter { !$0.flags.contains("not_key") }.map {
            ($0, $0.flags.contains("variable_flags") ? nil : KeyAccess(flags: $0.flags))
        }
        isWrite = page.flags.contains("write")
        changesRing = ["config|set", "acl|setuser", "acl|deluser", "script|flush", "client|pause"].contains(page.name)
        databases = DatabaseRules.Use(page)
        isSort = page.keys.contains { $0.search == .patterns }
        channels =
            switch page.name {
            case "publish", "spublish": .first
            case "subscribe", "ssubscribe": .all
            case "psubscribe": .patterns
            default: .none
            }
    }

    /// The first option by which a SORT reads keys that it does not name.
    static func lookUp(ofSort command: RESPCommand) -> String? {
        var index = 2
        while index + 1 < command.count {
            let word = command.slice(index)
            if word.means("get") { return "GET" }
            if word.means("by"), command.slice(index + 1).contains(UInt8(ascii: "*")) { return "BY" }
            index += word.means("by") || word.means("store") ? 2 : 1
        }
        return nil
    }
}
