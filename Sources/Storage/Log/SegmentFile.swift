import TorcBase

/// The open file of the segment that is being written.
struct SegmentFile {
    let segment: LogSegment
    /// For writes through the page cache.
    let descriptor: Int32
    /// For direct writes. Only a file that was a spare has one, since a write that extends a file cannot be asynchronous.
    private let direct: (descriptor: Int32, allocatedBytes: Int)?
    /// Where the frames end.
    var bytes: Int = LogSegment.headBytes

    /// Creates the file and writes its head. Syncs nothing.
    /// - Parameter spare: the path of a file to use instead of a new one.
    init(first: UInt64, in folder: String, spare: String?, allowsDirectWrites: Bool) throws(FileSystem.Failure) {
        segment = LogSegment(first: first)
        // Under another name first, since it may replace a segment that has no batches.
        let path: String = "\(folder)/\(LogSegment.name(first: first))"
        let draft: String = spare ?? path + ".new"
        descriptor = spare == nil ? try FileSystem.create(draft) : try FileSystem.openAgain(draft)
        do throws(FileSystem.Failure) {
            try FileSystem.writeAll(segment.head, to: descriptor)
            try FileSystem.move(draft, to: path)
        } catch {
            FileSystem.close(descriptor)
            throw error
        }
        if allowsDirectWrites, spare != nil, let size = FileSystem.size(of: path), let file = DirectWriter.open(path) {
            direct = (file, size)
        } else {
            direct = nil
        }
    }

    /// Whether each sync fills its last block, so that the next one can be a direct write.
    var isPadded: Bool { direct != nil }

    /// The padding that has to follow `count` more bytes.
    func padding(after count: Int) -> Int {
        isPadded ? -(bytes + count) & (DirectWriter.blockBytes - 1) : 0
    }

    /// Nil if the next `count` bytes and their padding cannot be written directly.
    func directDescriptor(for count: Int) -> Int32? {
        guard let direct, count <= DirectWriter.bytesMax, bytes.isMultiple(of: DirectWriter.blockBytes),
            bytes + count + padding(after: count) <= direct.allocatedBytes
        else { return nil }
        return direct.descriptor
    }

    func close() {
        FileSystem.close(descriptor)
        if let direct { FileSystem.close(direct.descriptor) }
    }
}
