/// What a procedure says: for each command what it published, then its reply. Its coordinator publishes that, so it leaves once, after
/// the commit, whoever led the slot meanwhile.
///
/// Pieces are a kind, four bytes of length and the bytes. They are on disk: do not change them.
package struct ProcedureReply {
    private enum Kind: UInt8 { case reply, publication }
    private static let headBytes = 5

    package private(set) var bytes: [UInt8]
    private var place = 0

    package init(_ bytes: [UInt8] = []) { self.bytes = bytes }

    /// - Parameter reply: in RESP.
    package mutating func append(reply: UnsafeRawBufferPointer) { append(.reply, reply) }

    package mutating func append(publication command: RESPCommand) {
        var writer = ByteWriter()
        writer.write(command)
        writer.bytes.withUnsafeBytes { append(.publication, $0) }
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
            guard bytes[head] == Kind.publication.rawValue else { return bytes[start..<place] }
            var reader = ByteReader(Array(bytes[start..<place]))
            if let command = try? RESPCommand(from: &reader) { publish(command) }
        }
        return nil
    }
}

extension RequestID {
    /// Under this a long reply to it is kept.
    package func nameOfReply(in slot: Slot) -> [UInt8] {
        withUnsafeBytes(of: (origin.bigEndian, number.bigEndian)) { Space.replies.name(of: $0, in: slot) }
    }
}
