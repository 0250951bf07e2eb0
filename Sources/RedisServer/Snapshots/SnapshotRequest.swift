import TorcRedis
import TorcRequests

/// What a client has said with REPLCONF. SYNC is served only to one that wants a file and no commands after it: a Redis replica would
/// take the snapshot and believe that it stays up to date.
struct SnapshotRequest {
    static let refusal: RedisFault = RedisFault(
        "ERR Torc has no Redis replicas; for a snapshot use redis-cli --rdb of version 6.2 or later, or torc export")

    private var takesEndMark: Bool = false
    private var wantsOnlyFile: Bool = false
    private(set) var wantsKeys: Bool = true

    var canBeServed: Bool { takesEndMark && wantsOnlyFile }

    mutating func take(options command: RESPCommand) throws(RedisFault) {
        guard command.count % 2 == 1 else { throw .syntax }
        for index in stride(from: 1, to: command.count, by: 2) {
            let value: ArraySlice<UInt8> = command.slice(index + 1)
            switch command.slice(index).text.lowercased() {
            case "capa": takesEndMark = takesEndMark || value.means("eof")
            case "rdb-only": wantsOnlyFile = value.means("1")
            case "rdb-filter-only" where value.means("functions"): wantsKeys = false
            default: throw Self.refusal
            }
        }
    }
}
