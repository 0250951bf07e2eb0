/// What a procedure says: for each command what it published, then its reply. Its coordinator publishes that, so it leaves once, after
/// the commit, whoever led the slot meanwhile.
///
/// Pieces are a kind, four bytes of length and the bytes. They are on disk: do not change them.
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

    private enum Kind: UInt8 { case reply, publication, wait, rest, denial }
    private static let headBytes = 5

    package private(set) var bytes: [UInt8]
    private var place = 0

    package init(_ bytes: [UInt8] = []) { self.bytes = bytes }

    package init(capacity: Int) {
        self.init()
        bytes.reserveCapacity(capacity)
    }

    /// - Parameter reply: in RESP.
    package mutating func append(reply: UnsafeRawBufferPointer) { append(.reply, reply) }

    package mutating func append(publication command: RESPCommand) { append(.publication, command) }

    /// What a script was not allowed to do, for the log of its coordinator. These come last.
    package mutating func append(denial: [UInt8]) { denial.withUnsafeBytes { append(.denial, $0) } }

    package var denials: [ArraySlice<UInt8>] {
        var (reader, found) = (ByteReader(bytes), [ArraySlice<UInt8>]())
        while let kind = try? reader.readUInt8(), let piece = try? reader.readRange(max: bytes.count) {
            if kind == Kind.denial.rawValue { found.append(bytes[piece]) }
        }
        return found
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
        bytes.append(upTo: Self.headBytes + piece.count) { start in
            start[0] = kind.rawValue
            UnsafeMutableRawPointer(start + 1).storeBytes(of: UInt32(clamping: piece.count).littleEndian, as: UInt32.self)
            UnsafeMutableRawBufferPointer(start: start + Self.headBytes, count: piece.count).copyMemory(from: piece)
            return Self.headBytes + piece.count
        }
    }

    /// - Returns: the reply of the next command; nil: there is none.
    package mutating func next(publish: (RESPCommand) -> Void) -> ArraySlice<UInt8>? {
        while bytes.count - place >= Self.headBytes {
            let (head, start) = (place, place + Self.headBytes)
            let count = Int(bytes.withUnsafeBytes { $0.loadUnaligned(fromByteOffset: head + 1, as: UInt32.self) }.littleEndian)
            guard count <= bytes.count - start else { return nil }
            place = start + count
            if bytes[head] == Kind.reply.rawValue { return bytes[start..<place] }
            guard bytes[head] == Kind.publication.rawValue else { continue }
            var reader = ByteReader(Array(bytes[start..<place]))
            if let command = try? RESPCommand(from: &reader) { publish(command) }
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
