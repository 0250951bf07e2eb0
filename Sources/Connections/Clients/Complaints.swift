/// Lines for the log about what clients do: of each kind one in a while, however often it happens, so that nobody fills the
/// log from outside.
package struct Complaints {
    package enum Kind: Hashable {
        /// Too many answers that are not read.
        case answers
        /// HTTP behind another protocol, or one that is not served.
        case foreign
        /// More clients than there may be.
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
    /// - Returns: what is to be logged; nil: nothing this time.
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
