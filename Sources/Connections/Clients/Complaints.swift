/// Rate-limits each kind of log line about clients, so that they cannot fill the log.
package struct Complaints {
    package enum Kind: Hashable {
        /// Too many answers that are not read.
        case answers
        /// HTTP after another protocol, or an unsupported protocol.
        case foreign
        /// The connection limit was reached.
        case clients
    }

    private struct Record {
        var lastTold: UInt64
        var untold = 0
    }

    /// In milliseconds.
    package static let interval: UInt64 = 10_000

    private var records: [Kind: Record] = [:]

    /// - Parameter now: in milliseconds.
    /// - Returns: the line to log, if any.
    package mutating func line(_ kind: Kind, _ text: String, at now: UInt64) -> String? {
        if let record = records[kind], now - record.lastTold < Self.interval {
            records[kind]?.untold += 1
            return nil
        }
        let untold = records.updateValue(Record(lastTold: now), forKey: kind)?.untold ?? 0
        return untold == 0 ? text : "\(text) (and \(untold) more like it since the last such line)"
    }

    package init() {}
}
