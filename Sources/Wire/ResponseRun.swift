import TorcBase
import TorcModel
import TorcRequests

/// What became of requests that came in a `RequestRun`, in any order: of those that were carried out, as most are. Entries go
/// from the table into a frame, and from the frame to the client.
package struct ResponseRun: Equatable, Sendable {
    package enum Answer {
        case view(AnswerView)
        /// An addition took effect, and came to that number.
        case added(Version, Timestamp, Int64)
    }

    /// Of each, on the wire: its number, 8 bytes, its kind, 1, and what the kind has. Do not change it.
    private enum Kind: UInt8 {
        case nothingThere = 1
        /// An entry, as it is written.
        case found = 2
        /// Version and time stamp, 8 each.
        case written = 3
        /// And a number, 8.
        case added = 4
        /// The reply of a command: version, 8, lookups and misses, 2 each, length, 4, and the RESP. A write has no lookups.
        case replyOfWrite = 5
        case replyOfRead = 6
    }

    private static let headBytes = 9

    package private(set) var count = 0
    private var bytes: [UInt8] = []

    package init() {}

    package var isEmpty: Bool { count == 0 }
    /// In bytes.
    package var size: Int { bytes.count }

    package mutating func append(_ answer: AnswerView, to number: UInt64) {
        switch answer {
        case .value(nil): append(.nothingThere, number, bytes: 0) { _ in }
        case .value(let entry?): append(.found, number, bytes: entry.recordBytes) { entry.writeRecord(to: $0) }
        case .written(let version, let timestamp):
            append(.written, number, bytes: 16) { Self.write(version, timestamp, to: $0) }
        case .reply(let reply):
            append(reply.lookups == nil ? .replyOfWrite : .replyOfRead, number, bytes: 16 + reply.resp.count) { start in
                start.storeBytes(of: reply.version.rawValue.littleEndian, as: UInt64.self)
                start.storeBytes(of: (reply.lookups?.all ?? 0).littleEndian, toByteOffset: 8, as: UInt16.self)
                start.storeBytes(of: (reply.lookups?.misses ?? 0).littleEndian, toByteOffset: 10, as: UInt16.self)
                var target: UnsafeMutableRawPointer = start + 12
                target.pack(field: reply.resp)
            }
        }
    }

    package mutating func append(_ version: Version, _ timestamp: Timestamp, sum: Int64, to number: UInt64) {
        append(.added, number, bytes: 24) {
            Self.write(version, timestamp, to: $0)
            $0.storeBytes(of: sum.littleEndian, toByteOffset: 16, as: Int64.self)
        }
    }

    private static func write(_ version: Version, _ timestamp: Timestamp, to start: UnsafeMutableRawPointer) {
        start.storeBytes(of: version.rawValue.littleEndian, as: UInt64.self)
        start.storeBytes(of: timestamp.milliseconds.littleEndian, toByteOffset: 8, as: UInt64.self)
    }

    private mutating func append(_ kind: Kind, _ number: UInt64, bytes size: Int, _ write: (UnsafeMutableRawPointer) -> Void) {
        bytes.append(upTo: Self.headBytes + size) { start in
            let start = UnsafeMutableRawPointer(start)
            start.storeBytes(of: number.littleEndian, as: UInt64.self)
            start.storeBytes(of: kind.rawValue, toByteOffset: 8, as: UInt8.self)
            write(start + Self.headBytes)
            return Self.headBytes + size
        }
        count += 1
    }

    package mutating func removeAll() {
        count = 0
        bytes.removeAll(keepingCapacity: true)
    }

    /// What `body` gets is valid only within the call.
    package func forEach(_ body: (_ number: UInt64, Answer) -> Void) {
        bytes.withUnsafeBytes { bytes in
            var offset = 0
            while let (number, answer) = Self.next(in: bytes, at: &offset) { body(number, answer) }
        }
    }

    /// What begins at `offset`, which moves on to what follows; nil: that is no answer, or there is nothing.
    private static func next(in bytes: UnsafeRawBufferPointer, at offset: inout Int) -> (UInt64, Answer)? {
        guard bytes.count - offset >= headBytes, let kind = Kind(rawValue: bytes[offset + 8]) else { return nil }
        let body = UnsafeRawBufferPointer(rebasing: bytes[(offset + headBytes)...])
        let size: Int
        switch kind {
        case .nothingThere: size = 0
        case .found:
            guard let count = EntryHead.recordBytes(body) else { return nil }
            size = count
        case .written: size = 16
        case .added: size = 24
        case .replyOfWrite, .replyOfRead: size = 16 + (body.count < 16 ? 0 : Int(body.littleEndian(at: 12) as UInt32))
        }
        guard body.count >= size else { return nil }
        let number: UInt64 = bytes.littleEndian(at: offset)
        offset += headBytes + size
        return (number, answer(kind, UnsafeRawBufferPointer(rebasing: body[..<size])))
    }

    /// - Parameter body: as long as the kind says.
    private static func answer(_ kind: Kind, _ body: UnsafeRawBufferPointer) -> Answer {
        switch kind {
        case .nothingThere: return .view(.value(nil))
        case .found: return .view(.value(EntryView(key: UnsafeRawBufferPointer(start: nil, count: 0), wellFormed: body)))
        case .replyOfWrite, .replyOfRead:
            let reply: ReplyView = ReplyView(
                UnsafeRawBufferPointer(rebasing: body[16...]), version: Version(rawValue: body.littleEndian(at: 0)),
                lookups: kind == .replyOfRead ? (body.littleEndian(at: 8), body.littleEndian(at: 10)) : nil)
            return .view(.reply(reply))
        case .written, .added:
            let version = Version(rawValue: body.littleEndian(at: 0))
            let timestamp = Timestamp(milliseconds: body.littleEndian(at: 8))
            return kind == .written ? .view(.written(version, timestamp)) : .added(version, timestamp, body.littleEndian(at: 16))
        }
    }
}

extension ResponseRun: WireFormat {
    package func write(to writer: inout ByteWriter) {
        writer.write(UInt32(count))
        writer.writeRaw(bytes)
    }

    package init(from reader: inout ByteReader) throws(DecodeError) {
        let count = try reader.readCount(elementBytesMin: Self.headBytes)
        bytes = try reader.readRaw { bytes in
            var offset = 0
            for _ in 0..<count { guard Self.next(in: bytes, at: &offset) != nil else { return nil } }
            return offset
        }
        self.count = count
    }
}
