import TorcBase

/// One write in a shard's log, or several that share it (`SharedAnswers`): what the primary computed, in the order it gave.
///
/// Logs, batches and messages hand it on many times and never change it: it is one reference, and unless it has large
/// values all of it is one piece of memory (`PackedChanges`).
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
        /// Nil if the change is in the first slot of the shard that logs it, or in the slot of the lock that holds it.
        package let slot: Slot?

        package init(key: [UInt8], change: Change, slot: Slot? = nil) { (self.key, self.change, self.slot) = (key, change, slot) }
    }

    /// A larger value of a single key is not copied: its writer, the log and the table share it.
    package static let smallValueBytesMax = 1_024

    // Nobody changes it.
    nonisolated(unsafe) let storage: LogEntryStorage

    init(_ storage: LogEntryStorage) { self.storage = storage }

    package init(
        version: Version, request: RequestID, timestamp: Timestamp, key: [UInt8], change: Change,
        answer: WriteAnswer = .written()
    ) {
        self.init(version: version, request: request, timestamp: timestamp, key: key, change: change, brief: BriefAnswer(answer))
    }

    package init(version: Version, request: RequestID, timestamp: Timestamp, key: [UInt8], change: Change, brief: BriefAnswer) {
        let stamp: LogEntryStorage.Stamp = .init(version: version, request: request, timestamp: timestamp, answer: brief)
        let size: Int = change.size
        var packed: ByteWriter = ByteWriter()
        let isPacked: Bool = change.canBePacked
        if isPacked {
            packed = ByteWriter(reserving: size + 16)
            packed.write(change)
        }
        storage = key.withUnsafeBytes { key in
            .make(stamp, key: key, packedCount: packed.count, changeSize: size) {
                $0.copyMemory(from: packed.bytes, byteCount: packed.count)
            }
        }
        if !isPacked { storage.header.shared = LogEntryStorage.SharedChange(change) }
    }

    /// One that gives `key` a small value for ever.
    /// - Parameter slot: as that of a `KeyedChange`.
    /// - Precondition: it has no more than `smallValueBytesMax` bytes.
    package init(
        version: Version, request: RequestID, timestamp: Timestamp, key: UnsafeRawBufferPointer,
        smallValue value: UnsafeRawBufferPointer, in slot: Slot? = nil, answer: BriefAnswer
    ) {
        var view: ChangeView = ChangeView(key: key, value: value)
        view.slot = slot
        if slot != nil,
            let placed = LogEntry(
                packing: view, version: version, request: request, timestamp: timestamp, key: [], answer: answer)
        {
            self = placed
            return
        }
        let stamp: LogEntryStorage.Stamp = .init(version: version, request: request, timestamp: timestamp, answer: answer)
        storage = .make(stamp, key: key, packedCount: view.packedBytes, changeSize: value.count) {
            var target: UnsafeMutableRawPointer = $0
            view.pack(into: &target)
        }
    }

    package var version: Version { storage.header.stamp.version }
    package var request: RequestID { storage.header.stamp.request }
    /// When the primary took the write.
    package var timestamp: Timestamp { storage.header.stamp.timestamp }
    package var answer: BriefAnswer { storage.header.stamp.answer }
    /// Bytes that it takes in memory and on the wire, roughly.
    package var size: Int { 64 + Int(storage.header.keyCount) + storage.header.changeSize }
    /// False if it has large values or very many keys.
    package var isPacked: Bool { storage.header.packedCount > 0 }
    /// A copy.
    package var key: [UInt8] { storage.withKey { Array($0) } }

    package func withKey<R>(_ body: (UnsafeRawBufferPointer) -> R) -> R { storage.withKey(body) }
}

extension LogEntry: Equatable {
    package static func == (left: LogEntry, right: LogEntry) -> Bool {
        left.storage === right.storage
            || left.version == right.version && left.request == right.request && left.timestamp == right.timestamp
                && left.key == right.key && left.logged.hasSameChanges(as: right.logged) && left.answer == right.answer
    }

    private func hasSameChanges(as other: LogEntry) -> Bool {
        guard hasPatches || other.hasPatches else { return change == other.change }
        return storage.withPacked { Array($0.bytes) } == other.storage.withPacked { Array($0.bytes) }
    }
}

extension LogEntry.Change {
    package static func set(value: [UInt8], expiry: Timestamp?) -> Self { .set(.plain(value), expiry: expiry) }

    /// The same change as a shard logs it. What names no slot yet is in `slot`.
    /// - Parameter key: that of a single change.
    package func placed(under key: [UInt8], in slot: Slot) -> Self {
        switch self {
        case .nothing: self
        case .set, .delete: .several([LogEntry.KeyedChange(key: key, change: self, slot: slot)])
        case .several(let changes):
            .several(changes.map { LogEntry.KeyedChange(key: $0.key, change: $0.change, slot: $0.slot ?? slot) })
        }
    }

    /// What each of several changes counts beside its key and value.
    static let bytesPerKey: Int = 32

    /// Whether `PackedChanges.measure` accepts its bytes.
    fileprivate var canBePacked: Bool {
        guard case .several(let changes) = self else { return hasNoValue(above: LogEntry.smallValueBytesMax) }
        return changes.count <= PackedChanges.countMax
            && changes.allSatisfy { $0.change.hasNoValue(above: PackedChanges.valueBytesMax) }
    }

    private func hasNoValue(above bytes: Int) -> Bool {
        switch self {
        case .set(let content, _): content.digest == nil && content.bytes.count <= bytes
        case .delete, .nothing: true
        case .several: false
        }
    }

    /// Bytes beside those of the key, roughly.
    package var size: Int {
        switch self {
        case .set(let content, _): content.bytes.count
        case .delete, .nothing: 0
        case .several(let changes): changes.reduce(0) { $0 + $1.key.count + $1.change.size + Self.bytesPerKey }
        }
    }
}
