import TorcBase

/// The frame of each piece in a procedure's reply: a kind, four bytes of length, and the bytes. It is on disk: do not change it.
package enum ReplyPiece {
    package static var headBytes: Int { 5 }
    /// The kind of a command's reply in RESP.
    private static var replyKind: UInt8 { 0 }

    /// The pieces of one command's reply, and nothing else.
    package static func bytes(of reply: UnsafeRawBufferPointer) -> [UInt8] {
        [UInt8](unsafeUninitializedCapacity: headBytes + reply.count) { buffer, count in
            write(reply: reply, to: UnsafeMutableRawPointer(buffer.baseAddress.unsafelyUnwrapped))
            count = headBytes + reply.count
        }
    }

    /// The reply in `bytes`, if they hold one and nothing else.
    static func onlyReply(in bytes: UnsafeRawBufferPointer) -> UnsafeRawBufferPointer? {
        guard bytes.count >= headBytes, bytes[0] == replyKind, Int(bytes.littleEndian(at: 1) as UInt32) == bytes.count - headBytes
        else { return nil }
        return UnsafeRawBufferPointer(rebasing: bytes[headBytes...])
    }

    static func write(reply: UnsafeRawBufferPointer, to start: UnsafeMutableRawPointer) { write(reply, of: replyKind, to: start) }

    package static func write(_ piece: UnsafeRawBufferPointer, of kind: UInt8, to start: UnsafeMutableRawPointer) {
        start.storeBytes(of: kind, as: UInt8.self)
        start.storeBytes(of: UInt32(clamping: piece.count).littleEndian, toByteOffset: 1, as: UInt32.self)
        UnsafeMutableRawBufferPointer(start: start + headBytes, count: piece.count).copyMemory(from: piece)
    }
}
