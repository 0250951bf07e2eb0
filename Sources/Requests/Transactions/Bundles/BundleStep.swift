import TorcBase
import TorcModel

/// What a shard is asked during a parallel commit (docs/design/cross-slot.md#parallel-commit). A request id names one attempt.
///
/// A part that cannot go ahead is refused for good: with `interrupted` if another attempt may succeed, and with `otherSlot` if its
/// commands need the general route. A `prepare` gets `procedureTooSlow` if they need more time, which only a `run` gives them. That
/// gets the same answer at the time limit of scripts.
package enum BundleStep: Equatable, Sendable {
    /// A reservation under which a transaction has fetched, and what it changes in that slot.
    package struct Holding: Equatable, Sendable {
        package let lock: SlotLock.ID
        package var effects: SlotEffects

        package init(_ lock: SlotLock.ID, _ effects: SlotEffects = SlotEffects()) { (self.lock, self.effects) = (lock, effects) }
    }

    /// One vote's share of a transaction: commands, effects that its coordinator has computed, both, or a flush.
    package struct Part: Equatable, Sendable {
        package let owner: TransactionID
        /// Names the vote.
        package var attempt: RequestID
        /// The part is valid in no other epoch of the shard.
        package let epoch: Epoch
        package var commands: CommandList = CommandList()
        /// The commands run only if none of these has changed.
        package var watches: [WatchedKey] = []
        /// True once a `run` has taken the commands and watches.
        package var hasRun: Bool = false
        package var holdings: [Holding] = []
        /// The keyspace events of the holdings, unless the coordinator publishes them.
        package var events: [NameEvent] = []
        /// What a client gets that sends its request again. Such a part is prepared after all others, and so commits at once.
        package var keptAnswer: [UInt8]?
        package var flush: FlushScope?
        /// True if the keyspace events of the commands come back with their replies, for the coordinator to publish.
        package var returnsEvents: Bool = false
        /// True if a `run` or `read` may go on in slices. No other client's commands then wait for it.
        package var mayRunLong: Bool = false

        package init(of owner: TransactionID, in epoch: Epoch) {
            (self.owner, attempt, self.epoch) = (owner, owner.request, epoch)
        }

        package var needsRun: Bool { !commands.isEmpty || !watches.isEmpty }
    }

    /// The answer to `inquire`. The numbers are on the wire: do not change them.
    package enum Standing: UInt64, Sendable {
        case absent = 0
        case prepared = 1
        case committed = 2
    }

    /// Waits for the keys, runs the commands and keeps their effects in memory. The answer is a `RunAnswer`.
    case run(Part, isShared: Bool)
    /// The same for the only part of a transaction that only reads. It locks nothing, and is answered once the leader is confirmed.
    case read(Part)
    /// Ends a run that only read. Succeeds if its keys were still locked, once the leader is confirmed.
    case validate(RequestID)
    /// Ends a run that will not be prepared.
    case release(RequestID)
    /// Stores the part's `Vote`. With commands it runs them first and waits for no key. Otherwise it takes the effects of `run`
    /// and of its holdings, whose reservations it replaces. The only or last vote applies its effects at once.
    /// - Parameter cut: the transaction comes after every `Cut` up to this number.
    case prepare(Part, participants: [Slot], cut: UInt64)
    /// Applies the vote's effects, and deletes the votes of earlier transactions.
    case commit(RequestID, forgetting: [RequestID])
    case abort(RequestID)
    /// Deletes the votes of transactions that all participants have committed.
    case forget([RequestID])
    /// Asks for the vote's `Standing`. A vote that is absent will never be prepared.
    case inquire(RequestID)

    /// The part of a step that may wait for keys, or run in slices.
    package var runningPart: Part? {
        switch self {
        case .run(let part, _), .read(let part): part
        case .validate, .release, .inquire, .prepare, .commit, .abort, .forget: nil
        }
    }

    package var isWrite: Bool {
        switch self {
        case .run, .read, .validate, .release, .inquire: false
        case .prepare, .commit, .abort, .forget: true
        }
    }
}

/// A leader's answer to `BundleStep.run`. It counts only if the part is validated or prepared later.
package struct RunAnswer {
    /// The highest `Cut` that the leader knows.
    package let cut: UInt64
    /// The bytes of a `ProcedureReply`.
    package let replies: [UInt8]

    package init(cut: UInt64, replies: [UInt8]) { (self.cut, self.replies) = (cut, replies) }

    package init?(_ outcome: Outcome) {
        guard case .answer(.reply(let bytes)) = outcome, case var reader = ByteReader(bytes), let cut = try? reader.readUInt64()
        else { return nil }
        self.init(cut: cut, replies: reader.readRest())
    }

    package var outcome: Outcome { .answer(.reply(withUnsafeBytes(of: cut.littleEndian, Array.init) + replies)) }
}

// All of this is on the wire: do not change it.

extension BundleStep.Holding: WireFormat {
    package func write(to writer: inout ByteWriter) {
        writer.write(lock)
        writer.write(effects)
    }

    package init(from reader: inout ByteReader) throws(DecodeError) { try self.init(reader.read(), reader.read()) }
}

extension BundleStep.Part: WireFormat {
    package func write(to writer: inout ByteWriter) {
        writer.write(owner)
        writer.write(epoch)
        writer.write(attempt)
        writer.write(commands)
        writer.write(watches)
        writer.write(hasRun)
        writer.write(holdings)
        writer.write(events)
        writer.write(keptAnswer)
        writer.write(returnsEvents)
        writer.write(mayRunLong)
        writer.write(flush?.rawValue ?? 0)
    }

    package init(from reader: inout ByteReader) throws(DecodeError) {
        try self.init(of: reader.read(), in: reader.read())
        (attempt, commands) = try (reader.read(), reader.read())
        (watches, hasRun) = try (reader.readArray(elementBytesMin: 12), reader.readBool())
        holdings = try reader.readArray(elementBytesMin: SlotLock.ID.wireBytes)
        events = try reader.readArray(elementBytesMin: 6)
        keptAnswer = try reader.readBool() ? reader.readBytes(max: Limits.valueBytesMax) : nil
        (returnsEvents, mayRunLong) = try (reader.readBool(), reader.readBool())
        let scope: UInt8 = try reader.readUInt8()
        flush = FlushScope(rawValue: scope)
        guard scope == 0 || flush != nil else { throw .invalid("scope of a flush") }
    }
}

extension BundleStep: WireFormat {
    private static let idBytes: Int = 16

    package func write(to writer: inout ByteWriter) {
        switch self {
        case .run(let part, let isShared):
            writer.write(kind: 1, part)
            writer.write(isShared)
        case .validate(let id): writer.write(kind: 2, id)
        case .release(let id): writer.write(kind: 3, id)
        case .prepare(let part, let participants, let cut):
            writer.write(kind: 4, part)
            writer.write(participants)
            writer.write(cut)
        case .commit(let id, let finished):
            writer.write(kind: 5, id)
            writer.write(finished)
        case .abort(let id): writer.write(kind: 6, id)
        case .forget(let finished):
            writer.write(UInt8(7))
            writer.write(finished)
        case .inquire(let id): writer.write(kind: 8, id)
        case .read(let part): writer.write(kind: 9, part)
        }
    }

    package init(from reader: inout ByteReader) throws(DecodeError) {
        switch try reader.readUInt8() {
        case 1: self = try .run(reader.read(), isShared: reader.readBool())
        case 2: self = .validate(try reader.read())
        case 3: self = .release(try reader.read())
        case 4: self = try .prepare(reader.read(), participants: reader.readArray(elementBytesMin: 2), cut: reader.readUInt64())
        case 5: self = try .commit(reader.read(), forgetting: reader.readArray(elementBytesMin: Self.idBytes))
        case 6: self = .abort(try reader.read())
        case 7: self = .forget(try reader.readArray(elementBytesMin: Self.idBytes))
        case 8: self = .inquire(try reader.read())
        case 9: self = .read(try reader.read())
        default: throw .invalid("step of a parallel commit")
        }
    }
}
