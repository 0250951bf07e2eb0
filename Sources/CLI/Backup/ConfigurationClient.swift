import TorcClient
import TorcProtocol

/// Reads and writes a ring's users and settings through any node that answers.
struct ConfigurationClient {
    private let place: RingPlace

    init(_ place: RingPlace) { self.place = place }

    func settings() throws(CLIError) -> [SavedSetting] { SavedSetting.list(try place.connect().settings()) }

    func users() throws(CLIError) -> [SavedUser] {
        let lines: [RedisReply] = try send(RedisRequest("ACL LIST"), needing: "acl|list", on: place.connectAsRedis()).items
        let users: [SavedUser] = lines.compactMap { $0.bytes.flatMap(SavedUser.init(line:)) }
        guard users.count == lines.count, users.contains(where: \.isDefault) else {
            throw .refused("the ring's reply to ACL LIST is not a list of users")
        }
        return users
    }

    /// Changes all of them in one step.
    func set(_ settings: [SavedSetting]) throws(CLIError) {
        guard !settings.isEmpty else { return }
        let arguments: [String] = ["CONFIG", "SET"] + settings.flatMap { [$0.name, $0.value] }
        _ = try send(RedisRequest(words: arguments.map { word($0) }), needing: "config|set", on: place.connectAsRedis())
    }

    /// Stops at the first error: a later user may be `default off`, which relies on an earlier one to administer the ring.
    func set(_ users: [SavedUser], over existing: [SavedUser]) throws(CLIError) {
        let line: RingLine = place.connectAsRedis()
        for user in users {
            let isLimited: Bool = existing.contains { $0.name == user.name && $0.limitsDatabases }
            _ = try send(user.request(resetsDatabases: isLimited), needing: "acl|setuser", on: line)
        }
    }

    private func send(_ request: RedisRequest, needing permission: String, on line: RingLine) throws(CLIError) -> RedisReply {
        try line.retrying { server throws(CLIError) in
            let reply: RedisReply = try server.ask(request)
            guard let text = reply.errorText else { return reply }
            if text.hasPrefix("NOPERM") { throw .denied("user \(place.user) lacks the permission +\(permission)") }
            if text.lowercased().hasPrefix("err unknown") { throw .denied("the ring runs an earlier release (\(text))") }
            throw reply.isPassingError ? .unreachable("the ring says: \(text)") : .refused("the ring says: \(text)")
        }
    }
}
