import Glibc
import TorcConsole
import TorcModel
import TorcProtocol
import TorcSnapshot
import TorcUV

/// The ring, spoken to in the protocol of Redis through any node that answers.
package final class RingServer: RedisServer {
    package let name: String = "the ring"
    package let groupBytesMax: Int64 = 32 << 20
    package let loop: Loop
    /// Nodes that stopped answering while they had requests. A node that was only paused carries them out when it goes on.
    package private(set) var silentNodes: Set<NodeAddress> = []
    private let line: RingLine
    private var selected: (connection: Int, database: Int)?

    package init(_ place: RingPlace, on loop: Loop) { (self.loop, line) = (loop, place.connectAsRedis(on: loop)) }

    /// Repeats the requests that fail for a passing reason, so each must be safe to repeat and independent of the others.
    package func exchange(_ requests: [RedisRequest], in database: Int) throws(CLIError) -> [RedisReply] {
        var replies: [RedisReply] = try attempt(requests, in: database)
        while case let failed = replies.indices.filter({ replies[$0].isPassingError }), !failed.isEmpty {
            for (index, reply) in zip(failed, try attempt(failed.map { requests[$0] }, in: database)) { replies[index] = reply }
        }
        return replies
    }

    /// Sends each request at most once. One whose outcome is unknown gets an error that `isPassingError`.
    /// - Throws: if no attempt has succeeded for a minute.
    package func attempt(_ requests: [RedisRequest], in database: Int) throws(CLIError) -> [RedisReply] {
        guard !requests.isEmpty else { return [] }
        var replies: [RedisReply] = []
        do throws(CLIError) {
            try send(requests, in: database, into: &replies)
            line.noteSuccess()
        } catch {
            if replies.contains(where: { $0.errorText == nil }) { line.noteSuccess() }
            do throws(CLIError) { try line.recover(from: error) } catch {
                throw CLIError(message: error.message, code: error.code)
            }
            replies += Array(repeating: .error("UNAVAILABLE"), count: requests.count - replies.count)
        }
        return replies
    }

    private func send(_ requests: [RedisRequest], in database: Int, into replies: inout [RedisReply]) throws(CLIError) {
        let server: ServerLine = try line.current()
        if selected?.connection != line.number, try server.ask(RedisRequest("INFO cluster")).infoFields["cluster_enabled"] == "1"
        {
            throw .refused(
                "\(server.address) runs with -redis-cluster and serves only its own keys: name a node or gateway that does not")
        }
        if selected?.connection != line.number || selected?.database != database {
            let reply: RedisReply = try server.ask(RedisRequest("SELECT", word(database)))
            try throwIfPassing(reply)
            _ = try checked(reply)
            selected = (line.number, database)
        }
        do throws(CLIError) {
            server.post(requests)
            for _ in requests { replies.append(try server.readReply()) }
        } catch {
            if error == .silence(of: server.address) { silentNodes.insert(server.address) }
            throw error
        }
        for reply in replies { try throwIfPassing(reply) }
    }

    private func throwIfPassing(_ reply: RedisReply) throws(CLIError) {
        if reply.isPassingError { throw .unreachable("\(name) says: \(reply.errorText ?? "")") }
    }

    /// The keys of a group that are there, each with its value and expiry.
    package func dump(_ keys: [[UInt8]], in database: Int) throws(CLIError) -> [DumpedKey?] {
        let replies: [RedisReply] = try exchange(
            keys.flatMap { [RedisRequest("DUMP", $0), RedisRequest("PEXPIRETIME", $0)] }, in: database)
        return try keys.indices.map { index throws(CLIError) in
            if let text = replies[2 * index].errorText ?? replies[2 * index + 1].errorText {
                throw .refused("\(KeyName(database, keys[index])) cannot be read from the ring: \(text)")
            }
            return DumpedKey(keys[index], dump: replies[2 * index], expiry: replies[2 * index + 1].number)
        }
    }

    package func keyCount(in database: Int) throws(CLIError) -> Int {
        Int(try ask(RedisRequest("DBSIZE"), in: database).number ?? 0)
    }
}

extension RedisReply {
    /// Whether the ring may serve the same request a little later.
    package var isPassingError: Bool {
        guard case .error(let text) = self else { return false }
        return ["TRYAGAIN", "UNAVAILABLE", "BUSY", "LOADING", "CLUSTERDOWN", "MASTERDOWN"].contains(text.prefix { $0 != " " })
    }
}
