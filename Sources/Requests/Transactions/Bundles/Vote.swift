import TorcBase
import TorcModel

/// The record of a shard's part in a parallel commit. The transaction is committed as soon as all participants have stored one.
///
///     prepared ── commit ──▶ committed ── all participants have committed ──▶ (gone)
///        └── abort ──▶ (gone)
///
/// A large transaction has several in one shard. The one under a client's request id is stored last, and is committed from the start.
///
/// It is on disk, in `Space.votes`: do not change it.
package struct Vote: Equatable, Sendable {
    package struct ID: Hashable, Comparable, Sendable {
        package let attempt: RequestID
        /// The slot that names the participant and stores the vote.
        package let slot: Slot

        package init(of attempt: RequestID, in slot: Slot) { (self.attempt, self.slot) = (attempt, slot) }

        /// Nil if `name` is not that of a vote.
        package init?(name: UnsafeRawBufferPointer, in slot: Slot) {
            guard name.count == Space.prefixBytes + 16 else { return nil }
            let (origin, number): (UInt64, UInt64) = (
                name.littleEndian(at: Space.prefixBytes), name.littleEndian(at: Space.prefixBytes + 8)
            )
            self.init(of: RequestID(origin: origin, number: number), in: slot)
        }

        package var name: [UInt8] {
            withUnsafeBytes(of: (attempt.origin.littleEndian, attempt.number.littleEndian)) { Space.votes.name(of: $0, in: slot) }
        }

        package static func < (left: ID, right: ID) -> Bool {
            (left.attempt.origin, left.attempt.number, left.slot) < (right.attempt.origin, right.attempt.number, right.slot)
        }
    }

    /// What a part has locked, and what it changes if the transaction commits.
    package struct Intent: Equatable, Sendable {
        package var slots: [Slot] = []
        /// The `XXH3` hashes of the keys that were read or written.
        package var keys: [UInt64] = []
        /// See `Draft.packedChanges`.
        package var changes: [UInt8] = []
        /// If set, all keys of the slots are locked.
        package var flush: FlushScope?
        /// The id of the `SlotLock` in the vote's slot, if the effects are staged. `changes` then commits that lock.
        package var stagedUnder: Version?

        package init() {}

        /// - Precondition: `other` has other keys, and is neither staged nor a flush.
        package mutating func append(_ other: Intent) {
            (slots, keys, changes) = (slots + other.slots, keys + other.keys, changes + other.changes)
        }
    }

    package let participants: [Slot]
    /// Nil once the vote is committed.
    package let intent: Intent?

    package init(among participants: [Slot], _ intent: Intent?) { (self.participants, self.intent) = (participants, intent) }
}

extension Vote: WireFormat {
    private static let stagedKind: UInt8 = 4

    package func write(to writer: inout ByteWriter) {
        writer.write(participants)
        writer.write(intent.map { $0.flush?.rawValue ?? ($0.stagedUnder == nil ? 1 : Self.stagedKind) } ?? UInt8(0))
        guard let intent else { return }
        if let lock = intent.stagedUnder { writer.write(lock) }
        writer.write(intent.slots)
        writer.write(UInt32(intent.keys.count))
        for key in intent.keys { writer.write(key) }
        writer.write(intent.changes)
    }

    package init(from reader: inout ByteReader) throws(DecodeError) {
        participants = try reader.readArray(elementBytesMin: 2)
        let kind: UInt8 = try reader.readUInt8()
        guard kind != 0 else {
            intent = nil
            return
        }
        var intent: Intent = Intent()
        intent.flush = FlushScope(rawValue: kind)
        if kind == Self.stagedKind { intent.stagedUnder = try reader.read() }
        guard kind == 1 || kind == Self.stagedKind || intent.flush != nil else { throw .invalid("kind of a vote") }
        intent.slots = try reader.readArray(elementBytesMin: 2)
        for _ in 0..<(try reader.readCount(elementBytesMin: 8)) { intent.keys.append(try reader.readUInt64()) }
        intent.changes = try reader.readBytes(max: Limits.valueBytesMax)
        self.intent = intent
    }
}
