import TorcProtocol

/// The latest commands that took long: SLOWLOG.
struct SlowLog: ~Copyable {
    struct Entry {
        let seconds: Int64
        let microseconds: Int64
        let words: [[UInt8]]
        let address: String
        let name: [UInt8]
    }

    static let usualThreshold: Int64 = 10_000
    /// Whatever `length` says.
    private static let lengthMax: Int64 = 10_000

    /// In microseconds; negative: nothing is kept.
    var threshold = usualThreshold
    var length: Int64 = 128
    /// The oldest first; their ids have no gap.
    private var entries = Deque<Entry>()
    private var nextID = 0

    var count: Int { entries.count }

    mutating func add(_ entry: Entry) {
        entries.append(entry)
        nextID += 1
        while entries.count > min(length, Self.lengthMax) { _ = entries.popFirst() }
    }

    mutating func removeAll() { entries = Deque() }

    func write(latest wanted: Int, to writer: inout RESPWriter) {
        writer.array(min(wanted, count))
        for age in 0..<min(wanted, count) {
            let entry = entries[count - 1 - age]
            writer.array(6)
            writer.integer(nextID - 1 - age)
            writer.integer(entry.seconds)
            writer.integer(entry.microseconds)
            writer.bulks(entry.words)
            writer.bulk(entry.address)
            writer.bulk(entry.name)
        }
    }
}
