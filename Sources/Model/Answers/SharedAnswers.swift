import TorcBase

/// The answers of several requests that share one log entry. All have the origin of the entry's id, whose number is the highest.
///
/// On the wire and on disk: do not change. After a count (1 byte) and a length (4), each request has 2 bytes: how far its number is
/// below the entry's, times 4, plus its `Kind`.
///
/// Invariant: `bytes` holds exactly `count` whole items.
package struct SharedAnswers: Equatable, Sendable {
    private enum Kind: UInt16 {
        case nothing = 0
        case ok = 1
        /// 8 bytes follow.
        case integer = 2
        /// A length (4 bytes) and a `WriteAnswer` follow.
        case other = 3
    }

    package static let countMax: Int = 255
    package static let distanceMax: UInt64 = 0x3FFF

    package private(set) var count: Int = 0
    private var writer: ByteWriter = ByteWriter()

    package var byteCount: Int { writer.count }

    /// - Parameter expected: how many answers will be appended.
    package init(reserving expected: Int) { writer = ByteWriter(reserving: 10 * expected) }

    /// - Precondition: `countMax` and `distanceMax` are not exceeded.
    package mutating func append(_ answer: BriefAnswer, distance: UInt64) {
        let kind: Kind = answer.isNothing ? .nothing : answer.isOK ? .ok : answer.integer != nil ? .integer : .other
        writer.write(UInt16(distance) << 2 | kind.rawValue)
        if let integer = answer.integer { writer.write(UInt64(bitPattern: integer)) }
        if kind == .other { writer.writeFramed(answer) }
        count += 1
    }

    package func forEachDistance(_ body: (UInt64) -> Void) {
        _ = Self.walk(writer.bytes) { distance, _, _ in body(distance) }
    }

    /// Nil if no request is at that distance. An answer that does not decode reads as a write without a result.
    package func answer(at distance: UInt64) -> BriefAnswer? {
        var found: BriefAnswer?
        _ = Self.walk(writer.bytes) { other, kind, range in
            guard other == distance else { return }
            var reader: ByteReader = ByteReader(writer.bytes, in: range)
            switch kind {
            case .nothing: found = BriefAnswer()
            case .ok: found = .ok
            case .integer: found = BriefAnswer(integer: Int64(bitPattern: (try? reader.readUInt64()) ?? 0))
            case .other: found = BriefAnswer((try? reader.read()) ?? WriteAnswer.written())
            }
        }
        return found
    }

    /// - Returns: how many items there are; nil if the last one is cut short.
    @inline(__always)
    private static func walk(_ bytes: [UInt8], _ body: (UInt64, Kind, Range<Int>) -> Void) -> Int? {
        bytes.withUnsafeBytes { bytes in
            var (offset, count): (Int, Int) = (0, 0)
            while bytes.count - offset >= 2 {
                let head: UInt16 = bytes.littleEndian(at: offset)
                let kind: Kind = Kind(rawValue: head & 3) ?? .other
                var length: Int = kind == .integer ? 8 : 0
                offset += 2
                if kind == .other {
                    guard bytes.count - offset >= 4 else { return nil }
                    length = Int(bytes.littleEndian(at: offset) as UInt32)
                    offset += 4
                }
                guard bytes.count - offset >= length else { return nil }
                body(UInt64(head >> 2), kind, offset..<(offset + length))
                (offset, count) = (offset + length, count + 1)
            }
            return offset == bytes.count ? count : nil
        }
    }

    package static func == (left: SharedAnswers, right: SharedAnswers) -> Bool { left.writer.bytes == right.writer.bytes }
}

extension SharedAnswers: WireFormat {
    package func write(to writer: inout ByteWriter) {
        writer.write(UInt8(count))
        writer.write(self.writer.bytes)
    }

    package init(from reader: inout ByteReader) throws(DecodeError) {
        count = Int(try reader.readUInt8())
        let bytes: [UInt8] = try reader.readBytes(max: Self.countMax * 2 * Limits.rememberedReplyBytesMax)
        guard count > 0, Self.walk(bytes, { _, _, _ in }) == count else { throw .invalid("shared answers") }
        writer.writeRaw(bytes)
    }
}
