import TorcBase
import TorcDefects
import TorcModel
import TorcRequests

/// Says which log entries a run of a chunk's records comes from. `TimeCut` needs that to find a state between two points.
///
/// Archives store it (docs/reference/backup-format.md#files-of-changes): do not change its form.
package struct FeedSpan: Equatable, Sendable {
    /// What an entry does for a transaction of several entries. The numbers are hashes of the ids of locks and votes.
    package enum Role: Equatable, Sendable {
        /// The entries take effect by themselves.
        case plain
        /// The transaction cannot commit without this entry: a vote, a lock or a decision.
        case prepare(lock: UInt64, transaction: UInt64)
        /// The entry has effects of the transaction that has prepared this lock.
        case apply(lock: UInt64)
    }

    private static let tickMilliseconds: UInt64 = 100
    static let wireBytesMin: Int = 19

    package let log: FeedPosition.Log
    /// The time of the entries, rounded down to a tick.
    package let time: Timestamp
    package let role: Role
    /// The length of its records.
    package var bytes: Int

    package init(in log: FeedPosition.Log, at time: Timestamp, _ role: Role = .plain, bytes: Int = 0) {
        (self.log, self.time, self.role, self.bytes) = (log, Self.tick(of: time), role, bytes)
    }

    static func tick(of time: Timestamp) -> Timestamp {
        Timestamp(milliseconds: time.milliseconds - time.milliseconds % tickMilliseconds)
    }

    /// A split or merge counts as a transaction that the old logs prepare and the new ones apply.
    static func spans(of junction: FeedAnswer.Junction) -> [FeedSpan] {
        guard let first = junction.ends.first?.log else { return [] }
        let (id, always): (UInt64, Timestamp) = (
            Role.hash(UInt64(first.shape) << 32 | 1 << 16 | UInt64(first.shard.index), 0), Timestamp(milliseconds: 0)
        )
        return junction.ends.map { FeedSpan(in: $0.log, at: always, .prepare(lock: id, transaction: id)) }
            + junction.starts.map { FeedSpan(in: $0.log, at: always, .apply(lock: id)) }
    }
}

extension FeedSpan.Role {
    /// Reads the role from the entry's changes to votes, locks and decisions.
    init(of entry: LogEntry, defect: Defect?) {
        var (found, isFinal): (FeedSpan.Role, Bool) = (.plain, false)
        // A long command may lock several slots. Only the lock beside its staged effects changes with every piece, so that one names it.
        let home: Slot? = Self.lowestSlot(changing: defect == .followLowestLock ? .lock : .staged, in: entry)
        entry.forEachPlacedChange { change, slot in
            guard !isFinal, let space = Space(of: change.key, in: slot) else { return }
            switch space {
            case .votes:
                guard let role = Self.role(ofVote: change, in: slot, of: entry) else { break }
                found = role
                if case .prepare = role { isFinal = true }
            case .intents: found = Self.role(ofLock: change, Self.hash(named: change.key, in: slot))
            case .lock where slot == home ?? slot: found = Self.role(ofLock: change, Self.hash(UInt64(slot.index), 0))
            case .decisions where change.value != nil:
                let id: UInt64 = Self.hash(named: change.key, in: slot)
                (found, isFinal) = (.prepare(lock: id, transaction: id), true)
            default: break
            }
        }
        self = found
    }

    private static func lowestSlot(changing space: Space, in entry: LogEntry) -> Slot? {
        var lowest: Slot?
        entry.forEachPlacedChange { change, slot in
            if Space(of: change.key, in: slot) == space { lowest = min(lowest ?? slot, slot) }
        }
        return lowest
    }

    /// Nil for a deletion, which changes no key and may share its entry with another vote's commit.
    private static func role(ofVote change: ChangeView, in slot: Slot, of entry: LogEntry) -> FeedSpan.Role? {
        guard let value = change.value, let attempt = Vote.ID(name: change.key, in: slot)?.attempt else { return nil }
        var reader: ByteReader = ByteReader(Array(value))
        let (id, intent): (UInt64, Vote.Intent?) = (
            hash(attempt.origin, attempt.number), change.isPatch ? nil : (try? Vote(from: &reader))?.intent
        )
        // The entries that apply staged effects name only their lock, so that stands for the vote too.
        let isStaged: Bool = intent?.stagedUnder != nil || lowestSlot(changing: .lock, in: entry) != nil
        let lock: UInt64 = isStaged ? hash(UInt64(slot.index), 0) : id
        // The vote under a client's request id is committed from the start.
        return intent != nil || entry.request.isNamed ? .prepare(lock: lock, transaction: id) : .apply(lock: lock)
    }

    /// A lock is open when it is first stored. Every later change belongs to its resolution.
    private static func role(ofLock change: ChangeView, _ id: UInt64) -> FeedSpan.Role {
        guard let value = change.value, !change.isPatch else { return .apply(lock: id) }
        var reader: ByteReader = ByteReader(Array(value))
        guard let lock = try? SlotLock(from: &reader, withChanges: false), lock.state == .open else { return .apply(lock: id) }
        return .prepare(lock: id, transaction: hash(UInt64(lock.home.slot.index), lock.home.version.rawValue))
    }

    /// - Parameter name: of an intent or decision, which ends in the version of its `SlotLock.ID`.
    private static func hash(named name: UnsafeRawBufferPointer, in slot: Slot) -> UInt64 {
        hash(UInt64(slot.index), name.dropFirst(Space.prefixBytes).reduce(0) { $0 << 8 | UInt64($1) })
    }

    fileprivate static func hash(_ owner: UInt64, _ number: UInt64) -> UInt64 { owner &* 0x9E37_79B9_7F4A_7C15 &+ number }
}

extension FeedSpan: WireFormat {
    package func write(to writer: inout ByteWriter) {
        writer.write(log.shard)
        writer.write(log.shape)
        writer.write(time)
        writer.write(UInt32(clamping: bytes))
        switch role {
        case .plain: writer.write(UInt8(0))
        case .prepare(let lock, let transaction):
            writer.write(UInt8(1))
            writer.write(lock)
            writer.write(transaction)
        case .apply(let lock):
            writer.write(UInt8(2))
            writer.write(lock)
        }
    }

    package init(from reader: inout ByteReader) throws(DecodeError) {
        log = try FeedPosition.Log(shard: reader.read(), shape: reader.readUInt32())
        (time, bytes) = try (reader.read(), Int(reader.readUInt32()))
        switch try reader.readUInt8() {
        case 0: role = .plain
        case 1: role = try .prepare(lock: reader.readUInt64(), transaction: reader.readUInt64())
        case 2: role = .apply(lock: try reader.readUInt64())
        default: throw .invalid("span")
        }
    }
}
