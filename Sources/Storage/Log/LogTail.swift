/// Reads the log behind the one who writes it, batch by batch.
struct LogTail {
    private let log: Log
    /// What it reads at a time, unless a frame is larger.
    private let pieceBytes: Int
    /// The last batch that was read.
    private(set) var last: UInt64
    /// Where the next one is.
    private var segment: UInt64
    private var offset = LogSegment.headBytes
    /// What was read last, kept for its memory.
    private var bytes: [UInt8] = []

    /// Begins behind batch `last`.
    init(_ log: Log, behind last: UInt64, pieceBytes: Int) {
        (self.log, self.pieceBytes) = (log, pieceBytes)
        self.last = last
        segment = log.segment(of: last + 1)
    }

    /// Calls `each` with the next batches, not beyond `sequence`, which must be written whole, nor beyond a segment, until it
    /// says that it wants no more now.
    /// - Parameter replay: hears where segments begin, and gets the earlier batches of the first one.
    mutating func read(
        upTo sequence: UInt64, for replay: LogReplay, _ each: (UInt64, [UInt8], Range<Int>) throws(StorageFailure) -> Bool
    ) throws(StorageFailure) {
        guard last < sequence else { return }
        let before = last
        guard try readSegment(upTo: sequence, for: replay, each), last < sequence else { return }
        // The rest is in the next one, which bears the name of the next batch.
        guard last > before || segment != last + 1 else {
            throw .damaged(file: log.path(first: segment), offset: offset, "batch \(last + 1) of the log")
        }
        segment = last + 1
        offset = LogSegment.headBytes
        replay.beginSegment()
    }

    mutating func releaseMemory() { bytes = [] }

    /// - Returns: false: there may be more, which was not wanted.
    private mutating func readSegment(
        upTo sequence: UInt64, for replay: LogReplay, _ each: (UInt64, [UInt8], Range<Int>) throws(StorageFailure) -> Bool
    ) throws(StorageFailure) -> Bool {
        let path: String = log.path(first: segment)
        let head: LogSegment?
        do throws(FileSystem.Failure) {
            head = LogSegment(head: try FileSystem.readAll(path, bytesMax: LogSegment.headBytes))
        } catch {
            throw .system(error)
        }
        guard let head else { throw .damaged(file: path, offset: 0, "the head of the segment") }
        let end: Int = log.end(ofSegment: segment) ?? .max
        var wanted: Int = pieceBytes
        while true {
            do throws(FileSystem.Failure) {
                try FileSystem.read(path, from: offset, bytesMax: min(wanted, max(0, end - offset)), into: &bytes)
            } catch {
                throw .system(error)
            }
            var start: Int = 0
            defer { offset += start }
            // At a start the database may have the first of them.
            while let frame = LogFrame(in: bytes, at: start, salt: head.salt), frame.sequence <= last {
                try replay.skim(bytes, frame.changes)
                start = frame.changes.upperBound
            }
            while last < sequence, let frame = LogFrame(in: bytes, at: start, salt: head.salt), frame.sequence == last + 1 {
                let isMoreWanted: Bool = try each(frame.sequence, bytes, frame.changes)
                (last, start) = (frame.sequence, frame.changes.upperBound)
                guard isMoreWanted else { return false }
            }
            // Only a frame that the end of the piece has cut off is read again.
            guard last < sequence, bytes.count == wanted, let next = LogFrame.claimedBytes(in: bytes, at: start),
                start + next > bytes.count
            else { return true }
            wanted = max(pieceBytes, next)
        }
    }
}
