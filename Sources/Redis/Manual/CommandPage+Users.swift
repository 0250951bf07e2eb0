/// Facts of Redis 7.2, so that client libraries find what they look for; the sentences are Torc's.
extension CommandPage {
    private static let ofUsers = "noscript loading stale"
    private static let ofAdministrators = "admin " + ofUsers

    static let users: [CommandPage] = pages(
        of: .server,
        [
            .init(
                "acl", -2, "6.0.0", "The users of the ring.",
                beneath: [
                    .init("cat", -2, "6.0.0", flags: ofUsers, takes: "[category]", "The categories, or the commands of one."),
                    .init(
                        "deluser", -3, "6.0.0", flags: ofAdministrators,
                        tips: "request_policy:all_nodes response_policy:all_succeeded", takes: "username...",
                        "Removes users, and closes their connections at all nodes."),
                    .init(
                        "dryrun", -4, "7.0.0", flags: ofAdministrators, takes: "username command [arg...]",
                        "Whether a user may run a command."),
                    .init("genpass", -2, "6.0.0", flags: ofUsers, takes: "[bits:integer]", "Makes a random password."),
                    .init(
                        "getuser", 3, "6.0.0", flags: ofAdministrators, cost: "O(N)", takes: "username", "The rules of a user."),
                    .init("help", 2, "6.0.0", flags: "loading stale", "Lists what is beneath it."),
                    .init("list", 2, "6.0.0", flags: ofAdministrators, cost: "O(N)", "All users, as rules that make them."),
                    .init("load", 2, "6.0.0", flags: ofAdministrators, "An error: users are kept in the ring, not in a file."),
                    .init(
                        "log", -2, "6.0.0", flags: ofAdministrators, cost: "O(N)", takes: "[operation(count:integer|RESET)]",
                        "What this node has denied lately."),
                    .init(
                        "save", 2, "6.0.0", flags: ofAdministrators,
                        tips: "request_policy:all_nodes response_policy:all_succeeded",
                        "Does nothing: every change is kept already."),
                    .init(
                        "setuser", -3, "6.0.0", flags: ofAdministrators,
                        tips: "request_policy:all_nodes response_policy:all_succeeded", cost: "O(N)", takes: "username [rule...]",
                        "Makes or changes a user, at all nodes."),
                    .init("users", 2, "6.0.0", flags: ofAdministrators, cost: "O(N)", "The names of all users."),
                    .init("whoami", 2, "6.0.0", flags: ofUsers, "The user of this connection."),
                ])
        ])
}
