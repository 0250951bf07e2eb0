import TorcBase
import TorcConsole
import TorcRDB

/// The commands that give a server one key, whatever it held under that name.
package struct KeyCommands {
    package enum Target {
        case ring
        /// Any Redis from 7.0 on, or Valkey. What their releases encode differently is sent in plain commands.
        case redis
        /// Redis 6.2, which also has older payloads, and no counters in streams.
        case redis6
    }

    private let target: Target
    /// A larger collection is written in pieces, which keeps each command far below the server's limits and holds it up only briefly.
    private let pieceBytes: Int

    package init(for target: Target = .ring, pieceBytes: Int = 4 << 20) { (self.target, self.pieceBytes) = (target, pieceBytes) }

    /// Calls `take` with each command. If one fails, all must be sent again.
    package func forEach(_ name: [UInt8], _ value: RDBValue, expiry: UInt64?, _ take: (RedisRequest) throws(CLIError) -> Void)
        throws(CLIError)
    {
        if case .string(let string) = value {
            return try take(RedisRequest(words: [word("SET"), name, string] + (expiry.map { [word("PXAT"), word($0)] } ?? [])))
        }
        guard isInPieces(value) else { return try take(restore(value, as: name, expiry: expiry)) }
        try take(RedisRequest("DEL", name))
        switch value {
        case .string: break
        case .list(let elements): try add(elements, "RPUSH", name, take) { [Array($0[$1])] }
        case .set(let members): try add(members, "SADD", name, take) { [Array($0[$1])] }
        case .sortedSet(let members, let scores): try add(members, "ZADD", name, take) { [word(scores[$1]), Array($0[$1])] }
        case .hash(let pairs), .expiringHash(let pairs, _):
            try add(pairs, step: 2, "HSET", name, take) { [Array($0[$1]), Array($0[$1 + 1])] }
        case .stream(let stream): try add(stream, name, take)
        }
        if case .expiringHash(let pairs, let expiries) = value {
            try pairs.withView { pairs throws(CLIError) in
                for (index, time) in expiries.enumerated() where time != 0 {
                    try take(RedisRequest("HPEXPIREAT", name, word(time), word("FIELDS"), word(1), Array(pairs[2 * index])))
                }
            }
        }
        if let expiry { try take(RedisRequest("PEXPIREAT", name, word(expiry))) }
    }

    /// The names of the commands that `forEach` gives.
    package func names(for value: RDBValue, expires: Bool) -> [String] {
        guard isInPieces(value) else { return value.strings == nil ? ["SET"] : ["RESTORE"] }
        let adding: [String] =
            switch value {
            case .string: []
            case .list: ["RPUSH"]
            case .set: ["SADD"]
            case .sortedSet: ["ZADD"]
            case .hash: ["HSET"]
            case .expiringHash: ["HSET", "HPEXPIREAT"]
            case .stream: ["RESTORE", "XADD", "XSETID"]
            }
        return adding + (expires ? ["DEL", "PEXPIREAT"] : ["DEL"])
    }

    package func isInPieces(_ value: RDBValue) -> Bool {
        switch value {
        case .expiringHash where target != .ring: true
        case .stream(let stream) where target != .ring && stream.dependsOnRelease: true
        default: value.strings.map { $0.byteCount + 16 * $0.count > pieceBytes } ?? false
        }
    }

    private func restore(_ value: RDBValue, as name: [UInt8], expiry: UInt64?) -> RedisRequest {
        let payload: [UInt8] = target == .redis6 ? DumpPayload.encode(forRedis6: value) : DumpPayload.encode(value)
        return RedisRequest("RESTORE", name, word(expiry ?? 0), payload, word("REPLACE"), word("ABSTTL"))
    }

    private func add(
        _ strings: RDBStrings, step: Int = 1, _ command: String, _ name: [UInt8],
        _ take: (RedisRequest) throws(CLIError) -> Void,
        words: (RDBStrings.View, Int) -> [[UInt8]]
    ) throws(CLIError) {
        try strings.withView { view throws(CLIError) in
            var (piece, bytes): ([[UInt8]], Int) = ([], 0)
            for index in stride(from: 0, to: view.count, by: step) {
                let more: [[UInt8]] = words(view, index)
                piece += more
                bytes += more.reduce(0) { $0 + $1.count + 64 }
                guard bytes >= pieceBytes / 16 || index + step >= view.count else { continue }
                try take(RedisRequest(words: [word(command), name] + exchange(&piece, with: [])))
                bytes = 0
            }
        }
    }

    /// RESTORE brings the groups, since only it can make an entry pending that the stream no longer has.
    private func add(_ stream: RDBStream, _ name: [UInt8], _ take: (RedisRequest) throws(CLIError) -> Void) throws(CLIError) {
        func id(_ id: RDBStream.ID) -> [UInt8] { word("\(id.milliseconds)-\(id.sequence)") }
        var groups: RDBStream = RDBStream()
        groups.groups = stream.groups
        try take(restore(.stream(groups), as: name, expiry: nil))
        try stream.strings.withView { strings throws(CLIError) in
            for entry in stream.entries {
                try take(RedisRequest(words: [word("XADD"), name, id(entry.id)] + entry.strings.map { Array(strings[$0]) }))
            }
        }
        let counters: [[UInt8]] = [
            word("ENTRIESADDED"), word(stream.entriesAdded), word("MAXDELETEDID"), id(stream.maxDeletedID),
        ]
        try take(RedisRequest(words: [word("XSETID"), name, id(stream.lastID)] + (target == .redis6 ? [] : counters)))
    }
}

extension RDBValue {
    /// Nil for a string.
    package var strings: RDBStrings? {
        switch self {
        case .string: nil
        case .list(let strings), .set(let strings), .hash(let strings), .expiringHash(let strings, _), .sortedSet(let strings, _):
            strings
        case .stream(let stream): stream.strings
        }
    }
}
