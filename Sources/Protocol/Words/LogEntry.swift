/// One write in a slot's log: what the primary computed, in the order it gave.
///
/// Logs, batches and messages hand it on many times and never change it: it is one reference, and where it does no more
/// than give a key a small value, as most do, all of it is one piece of memory.
package struct LogEntry: Sendable {
    package enum Change: Equatable, Sendable {
        case set(Content, expiry: Timestamp?)
        case delete
        /// The operation was decided and changed nothing; the entry remembers its answer.
        case nothing
        /// Of several keys, each named once; none of them is `several`. More than `Limits.batchWritesMax` are in the order of
        /// their keys.
        case several([KeyedChange])
    }

    package struct KeyedChange: Equatable, Sendable {
        package let key: [UInt8]
        package let change: Change

        package init(key: [UInt8], change: Change) {
            self.key = key
            self.change = change
        }
    }

    /// Larger values are not copied: who wrote them, the log and the table share them.
    package static let smallValueBytesMax = 1_024

    // Nobody changes it.
    nonisolated(unsafe) private let storage: LogEntryStorage

    package init(
        version: Version, request: RequestID, timestamp: Timestamp, key: [UInt8], change: Change,
        answer: WriteAnswer = .written()
    ) {
        let answer = BriefAnswer(answer)
        storage = key.withUnsafeBytes { key in
            if case .set(.plain(let value), nil) = change, value.count <= Self.smallValueBytesMax {
                return value.withUnsafeBytes {
                    .make(version: version, request: request, timestamp: timestamp, answer: answer, key: key, value: $0)
                }
            }
            return .make(
                version: version, request: request, timestamp: timestamp, answer: answer, change: .of(change), key: key,
                value: UnsafeRawBufferPointer(start: nil, count: 0))
        }
    }

    /// One that gives `key` a small value for ever.
    /// - Precondition: it has no more than `smallValueBytesMax` bytes.
    package init(
        version: Version, request: RequestID, timestamp: Timestamp, key: UnsafeRawBufferPointer,
        smallValue value: UnsafeRawBufferPointer, answer: BriefAnswer
    ) {
        storage = .make(version: version, request: request, timestamp: timestamp, answer: answer, key: key, value: value)
    }

    package var version: Version { storage.header.version }
    package var request: RequestID { storage.header.request }
    /// When the primary took the write.
    package var timestamp: Timestamp { storage.header.timestamp }
    package var answer: BriefAnswer { storage.header.answer }
    /// Bytes that it takes in memory and on the wire, roughly.
    package var size: Int { storage.header.size }
    /// A copy.
    package var key: [UInt8] { storage.withKey { Array($0) } }
    /// Mostly a copy.
    package var change: Change { storage.header.change?.change ?? storage.withSmallValue { .set(value: Array($1), expiry: nil) } }

    /// Shows the key and the small value that it gets for ever; nil: it does something else.
    package func withSmallValue<R>(_ body: (_ key: UnsafeRawBufferPointer, _ value: UnsafeRawBufferPointer) -> R) -> R? {
        storage.header.change == nil ? storage.withSmallValue(body) : nil
    }

    package func withKey<R>(_ body: (UnsafeRawBufferPointer) -> R) -> R { storage.withKey(body) }

    /// The entry that it makes under `key`; nil: none.
    package func entry(of key: [UInt8]) -> Entry? {
        guard case .several(let changes) = change else { return key == self.key ? entry(by: change) : nil }
        var range = changes.indices
        while changes.count > Limits.batchWritesMax, range.count > 1 {
            let middle = range.lowerBound + range.count / 2
            range = key.lexicographicallyPrecedes(changes[middle].key) ? range.lowerBound..<middle : middle..<range.upperBound
        }
        return changes[range].first { $0.key == key }.flatMap { entry(by: $0.change) }
    }

    /// What it changes: for each key the entry that it makes there; nil: none.
    package func forEachChange(_ body: (_ key: [UInt8], _ entry: Entry?) -> Void) {
        switch change {
        case .nothing: break
        case .set, .delete: body(key, entry(by: change))
        case .several(let changes):
            for item in changes where item.change != .nothing { body(item.key, entry(by: item.change)) }
        }
    }

    private func entry(by change: Change) -> Entry? {
        guard case .set(let content, let expiry) = change else { return nil }
        return Entry(content, version: version, timestamp: timestamp, expiry: expiry)
    }
}

extension LogEntry: Equatable {
    package static func == (left: LogEntry, right: LogEntry) -> Bool {
        left.storage === right.storage
            || left.version == right.version && left.request == right.request && left.timestamp == right.timestamp
                && left.key == right.key && left.change == right.change && left.answer == right.answer
    }
}

extension LogEntry.Change {
    package static func set(value: [UInt8], expiry: Timestamp?) -> Self { .set(.plain(value), expiry: expiry) }

    /// Bytes beside those of the key, roughly.
    package var size: Int {
        switch self {
        case .set(let content, _): content.bytes.count
        case .delete, .nothing: 0
        case .several(let changes): changes.reduce(0) { $0 + $1.key.count + $1.change.size + 32 }
        }
    }
}
