import TorcRequests

/// The commands of the Sentinel port.
enum SentinelCommand: String {
    case sentinel, info, role, ping, hello, auth, client, quit, command, acl, shutdown
    case subscribe, psubscribe, unsubscribe, punsubscribe, publish

    /// For COMMAND.
    static let pages: [CommandPage] =
        CommandPage.all.filter { SentinelCommand(rawValue: $0.name) != nil }
        + CommandPage.pages(
            of: .server,
            [
                CommandPage(
                    "sentinel", -2, "2.8.4", flags: "admin", "Finds masters and replicas.",
                    beneath: SentinelSubcommand.allCases.map(\.page))
            ])

    var hasSubcommands: Bool { [.sentinel, .client, .command, .acl].contains(self) }

    /// Without its name.
    var argumentCounts: ClosedRange<Int> {
        switch self {
        case .role: 0...0
        case .ping: 0...1
        case .publish: 2...2
        case .info, .command, .shutdown, .hello, .quit, .unsubscribe, .punsubscribe: 0...Int.max
        case .sentinel, .auth, .client, .acl, .subscribe, .psubscribe: 1...Int.max
        }
    }

    var isForGuests: Bool { [.hello, .auth, .quit].contains(self) }

    var isForSubscribers: Bool { [.ping, .quit, .subscribe, .psubscribe, .unsubscribe, .punsubscribe].contains(self) }

    /// Redis's words, and a hint where the client has come to the wrong port.
    static func unknown(_ command: RESPCommand) -> RedisFault {
        guard CommandTable.find(command) != nil else { return CommandTable.unknown(command) }
        return RedisFault(
            "ERR unknown command '", command.slice(0), "': this is the Sentinel port; SENTINEL MASTERS names the port for data")
    }
}
