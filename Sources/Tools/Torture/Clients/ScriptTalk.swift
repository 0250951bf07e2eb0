import TorcHistory
import TorcModel
import TorcProtocol

/// What a client of Redis's protocol says to have an operation done by a script, one command at a time:
///
///     SELECT, where the database is another ──▶ SCRIPT LOAD, once for each script ──▶ EVAL or EVALSHA
///
/// What was loaded at one node is asked for at all others, through all faults.
struct ScriptTalk: RedisTalk {
    private enum Stage { case select, load, run }

    /// More than a slot remembers with a request id: such a reply is kept as an entry.
    private static let longSealBytes = 600

    private let client: Int
    private var selected = Database.zero
    /// SHA-1 by text.
    private var loaded: [String: [UInt8]] = [:]
    /// Of operations. Its remainders by 2, 3 and 5 choose their forms, so all combinations come.
    private var count = 0
    private var script = ScriptCall(key: "", call: .get, seal: [])

    init(client: Int) { self.client = client }

    mutating func onNewConnection() { selected = .zero }

    mutating func begin(_ call: KeyCall, key: String) -> [UInt8] {
        count += 1
        let padding = String(repeating: "~", count: count % 3 == 0 ? Self.longSealBytes : 0)
        script = ScriptCall(key: key, call: call, seal: Array("|\(client).\(count)\(padding)".utf8))
        return command
    }

    mutating func onReply(_ reply: RedisReply) -> TalkStep {
        switch (stage, reply) {
        case (.select, .status("OK")): selected = database
        case (.load, .bulk(let sha)): loaded[script.text] = sha
        case (_, .bulk(let bytes)):
            guard let result = script.result(of: bytes) else { return .wrong(reply.excerpt) }
            return .end(.result(result))
        default: return TalkStep(unexpected: reply, mayHaveWritten: stage == .run)
        }
        return .send(command)
    }

    private var database: Database { KeyPool.database(of: script.key) }
    private var isBySHA: Bool { count % 2 == 0 }
    private var stage: Stage { selected != database ? .select : isBySHA && loaded[script.text] == nil ? .load : .run }

    private var command: [UInt8] {
        var writer = RESPWriter(.two)
        switch stage {
        case .select: writer.bulks(["SELECT", "\(database.number)"])
        case .load: writer.bulks(["SCRIPT", "LOAD", script.text])
        case .run:
            let name = (isBySHA ? "EVALSHA" : "EVAL") + (script.call == .get && count % 5 < 3 ? "_RO" : "")
            let sha = isBySHA ? loaded[script.text] : nil
            writer.bulks([Array(name.utf8), sha ?? Array(script.text.utf8)] + script.words)
        }
        return writer.output.bytes
    }
}
