import TorcBase
import TorcModel
import TorcProtocol
import TorcRedis
import TorcRequests

/// The latest commands that took long: SLOWLOG.
struct SlowLog: ~Copyable {
    struct Entry {
        /// Microseconds since 1970. It grows from entry to entry, and is the id among the entries of several nodes.
        var time: Int64
        let microseconds: Int64
        let words: [[UInt8]]
        let address: String
        let name: [UInt8]
        let database: UInt8
    }

    static let usualThreshold: Int64 = 10_000
    /// An upper bound on `length`.
    private static let lengthMax: Int64 = 10_000

    /// In microseconds; a negative value turns the log off.
    var threshold = usualThreshold
    var length: Int64 = 128
    /// The oldest first; their ids have no gap.
    private var entries = Deque<Entry>()
    private var nextID = 0

    var count: Int { entries.count }

    mutating func add(_ entry: Entry) {
        var entry: Entry = entry
        if !entries.isEmpty { entry.time = max(entry.time, entries[count - 1].time + 1) }
        entries.append(entry)
        nextID += 1
        while entries.count > min(length, Self.lengthMax) { _ = entries.popFirst() }
    }

    mutating func removeAll() { entries = Deque() }

    /// The latest first.
    func commands(latest wanted: Int) -> [SlowCommand] {
        var commands: [SlowCommand] = []
        for age in 0..<min(wanted, count) {
            let entry: Entry = entries[count - 1 - age]
            commands.append(
                SlowCommand(
                    time: Timestamp(milliseconds: UInt64(clamping: entry.time / 1_000)), microseconds: entry.microseconds,
                    database: entry.database, arguments: entry.words, client: entry.address))
        }
        return commands
    }

    /// How many entries SLOWLOG GET asks for.
    static func count(of command: RESPCommand) throws(RedisFault) -> Int {
        guard let count = command.count == 3 ? command.slice(2).integer : 10, count >= -1 else {
            throw RedisFault("ERR count should be greater than or equal to -1")
        }
        return count == -1 ? .max : Int(count)
    }

    /// The latest entries: each row has the time, the id at this node, and the fields after the id in RESP.
    func rows(latest wanted: Int, _ version: RESPVersion) -> [ReplyRow] {
        var rows: [ReplyRow] = []
        for age in 0..<min(wanted, count) {
            let entry: Entry = entries[count - 1 - age]
            var writer: RESPWriter = RESPWriter(version)
            writer.integer(entry.time / 1_000_000)
            writer.integer(entry.microseconds)
            writer.bulks(entry.words)
            writer.bulk(entry.address)
            writer.bulk(entry.name)
            rows.append(ReplyRow([entry.time, Int64(nextID - 1 - age)], bytes: writer.output.whole))
        }
        return rows
    }

    static func write(_ rows: [ReplyRow], latest wanted: Int, isOfRing: Bool, to writer: inout RESPWriter) {
        writer.array(min(wanted, rows.count))
        for row in rows.sorted(by: { $0[0] > $1[0] }).prefix(wanted) {
            writer.array(6)
            writer.integer(row[isOfRing ? 0 : 1])
            writer.output.bytes += row.bytes
        }
    }
}
