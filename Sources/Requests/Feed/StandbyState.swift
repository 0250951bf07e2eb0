import TorcBase
import TorcModel

/// How far a standby has followed its source. It is stored in the standby itself (`RingNote.standby`): do not change its form.
///
/// Invariant: every write of it raises `serial` by one. Once the steps of the stored batch from `stepsDone` on are applied, the ring's
/// data is that of the source at `progress`.
package struct StandbyState: Equatable, Sendable {
    package enum Phase: UInt8, Sendable {
        /// A snapshot is being loaded, or a batch was too large to store. Only a new snapshot repairs an interruption.
        case copying = 1
        /// In the middle of a change too large for one batch.
        case partial = 2
        /// Has every transaction of the source whole or not at all.
        case consistent = 3
        /// The same, and the source takes no more writes.
        case final = 4
        case promoted = 5
    }

    /// The `writer` of a state that a node has written.
    package static let ringWriter: UInt64 = 0
    /// The ring finishes a batch by itself once the serial has stood still for this long.
    package static let abandonedAfter: Duration = .seconds(5)

    package var serial: UInt64 = 0
    /// A random number of the process that wrote it, which lets that process recognize its own write.
    package var writer: UInt64 = 0
    /// The source ring's id.
    package var source: String
    package var mask: PageMask
    package var phase: Phase = .copying
    /// The ring has all that the source had acknowledged at this time.
    package var time: Timestamp = Timestamp(milliseconds: 0)
    package var stepCount: UInt32 = 0
    package var stepsDone: UInt32 = 0
    /// The follower's place in the feed, in its own encoding.
    package var progress: [UInt8] = []
    /// Hashes of the user names and passwords that came from the source. Only these go when the source drops them.
    package var copiedLogins: [UInt64] = []

    package init(source: String, mask: PageMask) { (self.source, self.mask) = (source, mask) }

    package init?(_ bytes: [UInt8]) {
        var reader: ByteReader = ByteReader(bytes)
        guard let state: StandbyState = try? reader.read() else { return nil }
        self = state
    }

    /// The steps that whoever takes over has to take. Nil if the stored batch is not the one of this state.
    package func remainingSteps(in batch: [UInt8]) -> [MirrorWrite]? {
        var reader: ByteReader = ByteReader(batch)
        guard var steps: [MirrorWrite] = try? reader.readArray(elementBytesMin: 33), steps.count == stepCount,
            stepsDone < stepCount
        else { return nil }
        steps[Int(stepsDone)].kind = .repeatedChanges
        return Array(steps[Int(stepsDone)...])
    }
}

extension StandbyState: WireFormat {
    package func write(to writer: inout ByteWriter) {
        writer.write(serial)
        writer.write(self.writer)
        writer.write(source)
        writer.write(mask)
        writer.write(phase.rawValue)
        writer.write(time)
        writer.write(stepCount)
        writer.write(stepsDone)
        writer.write(progress)
        writer.write(UInt32(copiedLogins.count))
        for hash in copiedLogins { writer.write(hash) }
    }

    package init(from reader: inout ByteReader) throws(DecodeError) {
        (serial, writer, source, mask) = try (
            reader.readUInt64(), reader.readUInt64(), reader.readString(max: 256), reader.read()
        )
        guard let phase = Phase(rawValue: try reader.readUInt8()) else { throw .invalid("phase of a standby") }
        (self.phase, time) = (phase, try reader.read())
        (stepCount, stepsDone, progress) = try (reader.readUInt32(), reader.readUInt32(), reader.readBytes(max: 1 << 20))
        for _ in 0..<(try reader.readUInt32()) { copiedLogins.append(try reader.readUInt64()) }
    }
}
