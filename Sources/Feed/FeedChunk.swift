import TorcBase
import TorcModel

/// A piece of the change feed. Each slot's records are in the order in which they took effect.
///
/// Archives store it (docs/reference/backup-format.md#files-of-changes): do not change its form.
package struct FeedChunk: Equatable, Sendable {
    /// A place at which every log is about to pass a cut.
    package struct Point: Equatable, Sendable {
        /// A backup at any cut above the previous point's, and up to this one, holds exactly the state here.
        package let cut: UInt64
        /// Every write that was acknowledged before this time has been told.
        package let time: Timestamp
        /// No write that has been told was taken after this time.
        package let latestWrite: Timestamp
        /// True if every transaction has been told whole or not at all.
        package let isConsistent: Bool
        /// True if, moreover, the ring takes no more writes.
        package let isFinal: Bool

        package init(cut: UInt64, time: Timestamp, latestWrite: Timestamp, isConsistent: Bool = true, isFinal: Bool = false) {
            (self.cut, self.time, self.latestWrite, self.isConsistent, self.isFinal) = (
                cut, time, latestWrite, isConsistent, isFinal
            )
        }

        /// The time from which a restore may use it; nil if it is inconsistent, or lacks writes of more than a second before that.
        package var restorableTime: Timestamp? {
            isConsistent && isRecent(at: max(time, latestWrite)) ? max(time, latestWrite) : nil
        }

        /// Whether it has every write that was acknowledged a second before `moment`, as a restore promises.
        package func isRecent(at moment: Timestamp) -> Bool { moment.milliseconds.less(time.milliseconds) <= 1_000 }
    }

    /// True if it does not continue the chunk before it. A follower needs a new snapshot then.
    package var isStart: Bool = false
    /// `FeedRecord`s, one after the other.
    package var records: [UInt8] = []
    /// Together they cover `records`.
    package var spans: [FeedSpan] = []
    /// Where the feed goes on.
    package var progress: FeedProgress
    /// Set if the chunk ends at one.
    package var point: Point?

    package init(endingAt progress: FeedProgress) { self.progress = progress }

    package init(_ records: [FeedRecord], endingAt progress: FeedProgress, point: Point? = nil) {
        var writer: ByteWriter = ByteWriter()
        for record in records { writer.write(record) }
        (self.records, self.progress, self.point) = (writer.bytes, progress, point)
    }

    /// About what it takes in a file.
    package var size: Int { records.count + 32 * (spans.count + progress.logs.count) }

    package func decodedRecords() throws(DecodeError) -> [FeedRecord] {
        var (reader, all): (ByteReader, [FeedRecord]) = (ByteReader(records), [])
        while !reader.isAtEnd { all.append(try reader.read()) }
        return all
    }
}

extension FeedChunk: WireFormat {
    package func write(to writer: inout ByteWriter) {
        writer.write(isStart)
        writer.write(records)
        writer.write(spans)
        writer.write(progress)
        writer.write(UInt8(point.map { $0.isFinal ? 3 : $0.isConsistent ? 2 : 1 } ?? 0))
        guard let point else { return }
        writer.write(point.cut)
        writer.write(point.time)
        writer.write(point.latestWrite)
    }

    package init(from reader: inout ByteReader) throws(DecodeError) { try self.init(from: &reader, hasBranches: true) }

    /// - Parameter hasBranches: false for archive format 13.
    package init(from reader: inout ByteReader, hasBranches: Bool) throws(DecodeError) {
        (isStart, records) = try (reader.readBool(), reader.readBytes(max: Limits.frameBytesMax))
        spans = try reader.readArray(elementBytesMin: FeedSpan.wireBytesMin)
        progress = try FeedProgress(from: &reader, hasBranches: hasBranches)
        let kind: UInt8 = try reader.readUInt8()
        guard kind <= 3 else { throw .invalid("point") }
        guard kind > 0 else { return }
        point = try Point(
            cut: reader.readUInt64(), time: reader.read(), latestWrite: reader.read(), isConsistent: kind >= 2, isFinal: kind == 3
        )
    }
}
