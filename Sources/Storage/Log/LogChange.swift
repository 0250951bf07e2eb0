import TorcBase
import TorcModel

/// One step of a batch, as the log has it: in the terms of the database, so that replay and write-back are one thing. Keys and
/// values lie in the log's bytes, and are valid only within the call that they are given to.
enum LogChange {
    case put(RocksFamily, key: UnsafeRawBufferPointer, value: UnsafeRawBufferPointer)
    case delete(RocksFamily, key: UnsafeRawBufferPointer)
    /// Entries of a slot.
    case putAll(Slot, EntryRun)
    /// Takes away all data and log entries of the slot.
    case clear(Slot)
    /// Makes the changes of the shard's log entry of that version, which an earlier change of the same segment has put. With
    /// `keepsRequest` it also stores the entry's request id.
    case apply(ShardID, Version, keepsRequest: Bool)
    /// The same for an entry that was put in an earlier segment, and so comes again.
    case applyEntry(ShardID, UnsafeRawBufferPointer, keepsRequest: Bool)
    /// The bytes of a `TallyRun`.
    case tallies(UnsafeRawBufferPointer)
    /// Puts the shard's `MetaKey.progress`, which is given as `SparseWords`.
    case progress(ShardID, UnsafeRawBufferPointer)

    /// On disk: do not change.
    enum Tag: UInt8 {
        /// The rest of the frame has no changes.
        case padding = 0
        case put = 1
        case delete = 2
        case putAll = 3
        case clear = 4
        case apply = 5
        case applyEntry = 6
        case tallies = 7
        case applyWithRequest = 8
        case applyEntryWithRequest = 9
        case progress = 10
    }

    /// The changes in `bytes`, one after another.
    /// - Throws: when they are anything else.
    static func forEach(
        in bytes: [UInt8], _ range: Range<Int>, _ body: (LogChange) throws(StorageFailure) -> Void
    ) throws(StorageFailure) {
        try bytes.withUnsafeBufferPointer { buffer throws(StorageFailure) in
            let buffer = UnsafeRawBufferPointer(buffer)
            var place = Place(buffer: buffer, bytes: bytes, offset: range.lowerBound, end: min(range.upperBound, buffer.count))
            while place.offset < place.end, buffer[place.offset] != Tag.padding.rawValue {
                let change: LogChange
                do throws(DecodeError) { change = try place.next() } catch { throw .undecodable(error) }
                try body(change)
            }
        }
    }

    /// The same in groups, so that what each change will look at can be prefetched for a whole group.
    static func forEachGroup(
        in bytes: [UInt8], _ range: Range<Int>, _ body: ([LogChange]) throws(StorageFailure) -> Void
    ) throws(StorageFailure) {
        // Keeps the changes' pointers valid for the last group.
        try bytes.withUnsafeBufferPointer { _ throws(StorageFailure) in
            var group: [LogChange] = []
            group.reserveCapacity(groupCountMax)
            try forEach(in: bytes, range) { change throws(StorageFailure) in
                group.append(change)
                guard group.count == groupCountMax else { return }
                try body(group)
                group.removeAll(keepingCapacity: true)
            }
            try body(group)
        }
    }

    private static let groupCountMax: Int = 32

    private struct Place {
        let buffer: UnsafeRawBufferPointer
        /// The same, for what is read as one value.
        let bytes: [UInt8]
        var offset: Int
        let end: Int

        mutating func next() throws(DecodeError) -> LogChange {
            let byte = try readUInt8()
            let tag: Tag? = Tag(rawValue: byte)
            switch tag {
            case .put:
                let family = try readFamily()
                let key = try readBytes()
                return .put(family, key: key, value: try readBytes())
            case .delete:
                let family = try readFamily()
                return .delete(family, key: try readBytes())
            case .putAll:
                return try read { reader throws(DecodeError) in .putAll(try reader.read(), try reader.read()) }
            case .clear: return try read { reader throws(DecodeError) in .clear(try reader.read()) }
            case .apply, .applyWithRequest:
                return .apply(try readShard(), Version(rawValue: try readNumber()), keepsRequest: tag != .apply)
            case .applyEntry, .applyEntryWithRequest:
                return .applyEntry(try readShard(), try readBytes(), keepsRequest: tag != .applyEntry)
            case .progress: return .progress(try readShard(), try readBytes(count: Int(readUInt8())))
            case .tallies: return .tallies(try readBytes())
            case .padding, nil: throw .invalid("change \(byte)")
            }
        }

        private mutating func readUInt8() throws(DecodeError) -> UInt8 {
            guard offset < end else { throw .truncated }
            defer { offset += 1 }
            return buffer[offset]
        }

        private mutating func readNumber<Number: FixedWidthInteger>() throws(DecodeError) -> Number {
            guard end - offset >= MemoryLayout<Number>.size else { throw .truncated }
            defer { offset += MemoryLayout<Number>.size }
            return buffer.littleEndian(at: offset)
        }

        private mutating func readShard() throws(DecodeError) -> ShardID {
            guard let slot = Slot(Int(try readNumber() as UInt16)) else { throw .invalid("shard") }
            return ShardID(startingAt: slot)
        }

        private mutating func readFamily() throws(DecodeError) -> RocksFamily {
            guard let family = RocksFamily(rawValue: Int(try readUInt8())) else { throw .invalid("family") }
            return family
        }

        /// A length of 32 bits, then that many bytes.
        private mutating func readBytes() throws(DecodeError) -> UnsafeRawBufferPointer {
            try readBytes(count: Int(readNumber() as UInt32))
        }

        private mutating func readBytes(count: Int) throws(DecodeError) -> UnsafeRawBufferPointer {
            guard end - offset >= count else { throw .truncated }
            offset += count
            return UnsafeRawBufferPointer(rebasing: buffer[(offset - count)..<offset])
        }

        private mutating func read(
            _ body: (inout ByteReader) throws(DecodeError) -> LogChange
        ) throws(DecodeError) -> LogChange {
            var reader = ByteReader(bytes, in: offset..<end)
            let change = try body(&reader)
            offset = end - reader.remaining
            return change
        }
    }
}
