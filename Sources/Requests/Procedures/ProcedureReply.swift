import TorcBase
import TorcModel

/// What a procedure says: for each command what it published, then its reply. Its coordinator publishes that, so it leaves once, after
/// the commit, whoever led the slot meanwhile.
///
/// The kinds of its pieces (`ReplyPiece`) are on disk: do not change them.
package struct ProcedureReply {
    /// Where a long reply goes on.
    package struct Rest: Equatable, Sendable {
        /// What its primary keeps for it.
        package let snapshot: UInt64
        /// Elements.
        package let done: UInt64

        package init(snapshot: UInt64, done: UInt64) {
            self.snapshot = snapshot
            self.done = done
        }
    }

    /// What its coordinator has to do before the client hears anything. It is the first piece.
    package enum Sequel {
        case wait(Wait)
        case rest(Rest)
    }

    private enum Kind: UInt8 { case reply, publication, wait, rest, denial, summary, event, flush, readKey, removedExpiry }

    package private(set) var bytes: [UInt8]
    private var place = 0

    package init(_ bytes: [UInt8] = []) { self.bytes = bytes }

    package init(capacity: Int) {
        self.init()
        bytes.reserveCapacity(capacity)
    }

    /// - Parameter reply: in RESP.
    package mutating func append(reply: UnsafeRawBufferPointer) { append(.reply, reply) }

    /// - Parameter pieces: the bytes of another reply.
    package mutating func append(pieces: [UInt8]) { bytes += pieces }

    package mutating func append(publication command: RESPCommand) { append(.publication, command) }

    /// A keyspace event of the next command, in a part of a parallel commit.
    package mutating func append(event: NameEvent) { append(.event, event) }

    /// What a script was not allowed to do, for the log of its coordinator. These come last.
    package mutating func append(denial: [UInt8]) { denial.withUnsafeBytes { append(.denial, $0) } }

    package var denials: [ArraySlice<UInt8>] { pieces(of: .denial) }

    package mutating func append(readKey: [UInt8]) { readKey.withUnsafeBytes { append(.readKey, $0) } }
    /// See `Procedure.reportsReads`.
    package var readKeys: [ArraySlice<UInt8>] { pieces(of: .readKey) }

    package mutating func append(removedExpiry: Timestamp) { append(.removedExpiry, removedExpiry) }
    /// When the key would have expired that a blocking pop has emptied.
    package var removedExpiry: Timestamp? {
        var reader: ByteReader = ByteReader(Array(pieces(of: .removedExpiry).first ?? []))
        return try? reader.read()
    }

    package mutating func append(_ flush: ScriptFlush) { append(.flush, flush) }

    package var scriptFlushes: [ScriptFlush] {
        pieces(of: .flush).compactMap { piece in
            var reader: ByteReader = ByteReader(Array(piece))
            return try? ScriptFlush(from: &reader)
        }
    }

    private func pieces(of wanted: Kind) -> [ArraySlice<UInt8>] {
        var (reader, found) = (ByteReader(bytes), [ArraySlice<UInt8>]())
        while let kind = try? reader.readUInt8(), let piece = try? reader.readRange(max: bytes.count) {
            if kind == wanted.rawValue { found.append(bytes[piece]) }
        }
        return found
    }

    package mutating func append(_ summary: ReadSummary) {
        withUnsafeBytes(of: (summary.version.rawValue.littleEndian, summary.lookups.littleEndian, summary.misses.littleEndian)) {
            append(.summary, $0)
        }
    }

    package var summary: ReadSummary? {
        bytes.withUnsafeBytes { bytes in
            var start: Int = ReplyPiece.headBytes
            while start <= bytes.count - 16 {
                if bytes[start - ReplyPiece.headBytes] == Kind.summary.rawValue {
                    return ReadSummary(
                        version: Version(rawValue: bytes.littleEndian(at: start)), lookups: bytes.littleEndian(at: start + 8),
                        misses: bytes.littleEndian(at: start + 12))
                }
                start += Int(bytes.littleEndian(at: start - 4) as UInt32) + ReplyPiece.headBytes
            }
            return nil
        }
    }

    package mutating func append(_ sequel: Sequel) {
        switch sequel {
        case .wait(let wait): append(.wait, wait)
        case .rest(let rest): append(.rest, rest)
        }
    }

    private mutating func append(_ kind: Kind, _ body: some WireFormat) {
        var writer = ByteWriter()
        writer.write(body)
        writer.bytes.withUnsafeBytes { append(kind, $0) }
    }

    package var sequel: Sequel? {
        guard let kind = bytes.first.flatMap(Kind.init), kind == .wait || kind == .rest else { return nil }
        var reader = ByteReader(bytes)
        guard (try? (reader.readUInt8(), reader.readUInt32())) != nil else { return nil }
        return try? kind == .wait ? .wait(reader.read()) : .rest(reader.read())
    }

    /// Takes back what was appended since it had so many bytes.
    package mutating func truncate(to count: Int) { bytes.removeLast(bytes.count - count) }

    private mutating func append(_ kind: Kind, _ piece: UnsafeRawBufferPointer) {
        bytes.append(upTo: ReplyPiece.headBytes + piece.count) { start in
            ReplyPiece.write(piece, of: kind.rawValue, to: start)
            return ReplyPiece.headBytes + piece.count
        }
    }

    /// - Returns: the reply of the next command; nil: there is none.
    package mutating func next(publish: (RESPCommand) -> Void) -> ArraySlice<UInt8>? {
        next { kind, piece in
            if kind == .publication, case var reader = ByteReader(Array(piece)), let command = try? RESPCommand(from: &reader) {
                publish(command)
            }
        }
    }

    /// The same, but what the command has published or reported as read is appended to `other`.
    package mutating func next(reportingTo other: inout ProcedureReply) -> ArraySlice<UInt8>? {
        next { kind, piece in
            if let kind, kind == .publication || kind == .readKey { piece.withUnsafeBytes { other.append(kind, $0) } }
        }
    }

    /// The pieces up to the end of the next reply, or all that are left if there is none.
    mutating func nextPieces() -> [UInt8] {
        let start: Int = place
        _ = next { _, _ in }
        return Array(bytes[start..<place])
    }

    /// Skips the reply of the next command.
    /// - Returns: its keyspace events.
    package mutating func nextEvents() -> [NameEvent] {
        var events: [NameEvent] = []
        _ = next { kind, piece in
            if kind == .event, case var reader = ByteReader(Array(piece)), let event = try? NameEvent(from: &reader) {
                events.append(event)
            }
        }
        return events
    }

    @inline(__always)
    private mutating func next(visitingOthers visit: (Kind?, ArraySlice<UInt8>) -> Void) -> ArraySlice<UInt8>? {
        while bytes.count - place >= ReplyPiece.headBytes {
            let (head, start) = (place, place + ReplyPiece.headBytes)
            let count = Int(bytes.withUnsafeBytes { $0.loadUnaligned(fromByteOffset: head + 1, as: UInt32.self) }.littleEndian)
            guard count <= bytes.count - start else { return nil }
            place = start + count
            if bytes[head] == Kind.reply.rawValue { return bytes[start..<place] }
            visit(Kind(rawValue: bytes[head]), bytes[start..<place])
        }
        return nil
    }
}

extension ProcedureReply.Rest: WireFormat {
    package func write(to writer: inout ByteWriter) {
        writer.write(snapshot)
        writer.write(done)
    }

    package init(from reader: inout ByteReader) throws(DecodeError) {
        snapshot = try reader.readUInt64()
        done = try reader.readUInt64()
    }
}

extension Outcome {
    /// Of a procedure that was run.
    package var procedureReply: ProcedureReply? {
        switch self {
        case .written(_, _, .reply(let bytes?)), .answer(.reply(let bytes)): ProcedureReply(bytes)
        default: nil
        }
    }
}

extension RequestID {
    /// Under this a long reply to it is kept.
    package func nameOfReply(in slot: Slot) -> [UInt8] {
        withUnsafeBytes(of: (origin.bigEndian, number.bigEndian)) { Space.replies.name(of: $0, in: slot) }
    }
}

extension Outcome {
    /// The outcome of a read-only procedure with this one reply.
    package init(reply: [UInt8]) { self = .answer(.reply(reply.withUnsafeBytes(ReplyPiece.bytes(of:)))) }
}
