import TorcConsole
import TorcModel
import TorcRingAccess
import TorcSnapshot
import TorcUV

/// RESTORE -flush: deletes the keys that the backup is to replace.
enum KeyRemover {
    /// - Parameters:
    ///   - database: nil for all.
    ///   - prefix: empty for all keys.
    static func removeKeys(of database: Database?, withPrefix prefix: [UInt8], from place: RingPlace) throws(CLIError) {
        let loop: Loop = try Loop.make()
        defer { loop.close() }
        let ring: RingServer = RingServer(place, on: loop)
        try removeKeys(of: database, withPrefix: prefix, from: ring)
        guard let silent = ring.silentNodes.first else { return }
        throw CLIError(
            message:
                "\(silent) did not answer, and may still delete keys when it resumes: restore again once it answers or is stopped",
            code: .unavailable)
    }

    private static func removeKeys(of database: Database?, withPrefix prefix: [UInt8], from ring: RingServer) throws(CLIError) {
        guard !prefix.isEmpty else {
            _ = try ring.ask(RedisRequest(database == nil ? "FLUSHALL" : "FLUSHDB"), in: Int(database?.number ?? 0))
            return
        }
        let pattern: [UInt8] = prefix.flatMap { "*?[]\\".utf8.contains($0) ? [UInt8(ascii: "\\"), $0] : [$0] } + word("*")
        for number in database.map({ [Int($0.number)] }) ?? Array(0..<Database.count) {
            try ring.scan(number, matching: pattern) { keys throws(CLIError) in
                if !keys.isEmpty { _ = try ring.ask(RedisRequest(words: [word("UNLINK")] + keys), in: number) }
            }
        }
    }
}
