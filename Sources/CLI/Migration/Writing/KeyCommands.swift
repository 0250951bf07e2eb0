import TorcBase
import TorcModel
import TorcRDB
import TorcRedis

/// The commands that give the ring one key, whatever it held under that name.
struct KeyCommands {
    /// A larger collection is written in pieces, which keeps each command far below the ring's limits and holds no slot for long.
    var pieceBytes: Int = 4 << 20

    /// Calls `take` with each command. If one fails, all must be sent again.
    func forEach(_ name: [UInt8], _ value: RDBValue, expiry: UInt64?, _ take: (RedisRequest) throws(CLIError) -> Void)
        throws(CLIError)
    {
        if case .string(let string) = value {
            return try take(RedisRequest(words: [word("SET"), name, string] + (expiry.map { [word("PXAT"), word($0)] } ?? [])))
        }
        guard isInPieces(value) else { return try take(Self.restore(value, as: name, expiry: expiry)) }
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
    func names(for value: RDBValue, expires: Bool) -> [String] {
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

    func isInPieces(_ value: RDBValue) -> Bool { value.strings.map { $0.byteCount + 16 * $0.count > pieceBytes } ?? false }

    private static func restore(_ value: RDBValue, as name: [UInt8], expiry: UInt64?) -> RedisRequest {
        RedisRequest("RESTORE", name, word(expiry ?? 0), DumpPayload.encode(value), word("REPLACE"), word("ABSTTL"))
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
        try take(Self.restore(.stream(groups), as: name, expiry: nil))
        try stream.strings.withView { strings throws(CLIError) in
            for entry in stream.entries {
                try take(RedisRequest(words: [word("XADD"), name, id(entry.id)] + entry.strings.map { Array(strings[$0]) }))
            }
        }
        try take(
            RedisRequest(
                "XSETID", name, id(stream.lastID), word("ENTRIESADDED"), word(stream.entriesAdded), word("MAXDELETEDID"),
                id(stream.maxDeletedID)))
    }
}

extension RDBValue {
    /// Nil for a string.
    var strings: RDBStrings? {
        switch self {
        case .string: nil
        case .list(let strings), .set(let strings), .hash(let strings), .expiringHash(let strings, _), .sortedSet(let strings, _):
            strings
        case .stream(let stream): stream.strings
        }
    }

    /// True if it has a member or field twice, which RESTORE refuses.
    var hasDuplicates: Bool {
        func repeats(_ strings: RDBStrings, step: Int) -> Bool {
            var seen: Set<SIMD2<Int>> = []
            return strings.withView { view in
                stride(from: 0, to: view.count, by: step).contains {
                    !seen.insert(KeyName(0, Array(view[$0])).fingerprint).inserted
                }
            }
        }
        switch self {
        case .string, .list: return false
        case .set(let members), .sortedSet(let members, _): return repeats(members, step: 1)
        case .hash(let pairs), .expiringHash(let pairs, _): return repeats(pairs, step: 2)
        case .stream(let stream): return Set(stream.groups.map(\.name)).count < stream.groups.count
        }
    }

    var byteCount: Int { if case .string(let string) = self { string.count } else { strings?.byteCount ?? 0 } }
}

extension RDBKey {
    /// Why the ring cannot hold it; nil if it can.
    var obstacle: String? {
        if let fault = name.withUnsafeBytes(RedisFault.init(ofKey:)) { return String(decoding: fault.message, as: UTF8.self) }
        switch content {
        case .unsupported(let what): return "Torc does not support \(what)"
        case .value(let value):
            guard value.byteCount > Limits.valueBytesMax else { return nil }
            let isTooLong: Bool = value.strings?.withView { $0.contains { $0.count > Limits.valueBytesMax } } ?? true
            return isTooLong ? "a value or element may have \(Amount.bytes(UInt64(Limits.valueBytesMax))) at most" : nil
        }
    }

    var keyName: KeyName { KeyName(database, name) }
}
