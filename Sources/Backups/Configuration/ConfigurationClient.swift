import TorcClient
import TorcConsole
import TorcProtocol
import TorcRingAccess
import TorcSnapshot

/// Reads and writes a ring's users and settings through any node that answers.
package struct ConfigurationClient {
    private let user: String
    /// Both stay open, since each login costs the ring a slow hash.
    private let http: RingLine
    private let redis: RingLine

    package init(_ place: RingPlace) { (user, http, redis) = (place.user, place.connect(), place.connectAsRedis()) }

    package func settings() throws(CLIError) -> [SavedSetting] { SavedSetting.list(try http.settings()) }

    package func users() throws(CLIError) -> [SavedUser] {
        let lines: [RedisReply] = try send(RedisRequest("ACL LIST"), needing: "acl|list").items
        let users: [SavedUser] = lines.compactMap { $0.bytes.flatMap(SavedUser.init(line:)) }
        guard users.count == lines.count, users.contains(where: \.isDefault) else {
            throw .refused("the ring's reply to ACL LIST is not a list of users")
        }
        return users
    }

    /// Changes all of them in one step.
    package func set(_ settings: [SavedSetting]) throws(CLIError) {
        guard !settings.isEmpty else { return }
        let arguments: [String] = ["CONFIG", "SET"] + settings.flatMap { [$0.name, $0.value] }
        _ = try send(RedisRequest(words: arguments.map { word($0) }), needing: "config|set")
    }

    /// Stops at the first error: a later user may be `default off`, which relies on an earlier one to administer the ring.
    package func set(_ users: [SavedUser]) throws(CLIError) {
        for user in users {
            _ = try send(user.request, needing: "acl|setuser")
        }
    }

    package func remove(users names: [[UInt8]]) throws(CLIError) {
        guard !names.isEmpty else { return }
        _ = try send(RedisRequest(words: [word("ACL"), word("DELUSER")] + names), needing: "acl|deluser")
    }

    private func send(_ request: RedisRequest, needing permission: String) throws(CLIError) -> RedisReply {
        try redis.retrying { server throws(CLIError) in
            let reply: RedisReply = try server.ask(request)
            guard let text = reply.errorText else { return reply }
            if text.hasPrefix("NOPERM") { throw .denied("user \(user) lacks the permission +\(permission)") }
            throw reply.isPassingError ? .unreachable("the ring says: \(text)") : .refused("the ring says: \(text)")
        }
    }
}
