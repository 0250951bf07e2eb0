import TorcBase

/// A GET of a key as its client wrote it, but for the key. Clients write one like the other: what this was found to mean needs not
/// be found out again.
struct HTTPGetForm {
    private static let start: StaticString = "GET /kv/"

    /// From behind the key to the end of the head.
    private let rest: [UInt8]

    /// - Parameter head: of a request that was understood, and nothing else.
    /// - Returns: nil: it has another form, or its key is written with more than plain characters.
    init?(_ head: UnsafeRawBufferPointer) {
        guard let keyEnd = Self.keyEnd(in: head) else { return nil }
        rest = Array(head[keyEnd...])
        // What ends before is followed by something else.
        let end = Array("\r\n\r\n".utf8)
        guard rest.suffix(end.count).elementsEqual(end),
            !rest.indices.dropLast(end.count).contains(where: { rest[$0...].starts(with: end) })
        else { return nil }
    }

    /// The key of the request with which `bytes` begin, and how long its head is; nil: it is not of this form, or has not come whole.
    func match(_ bytes: UnsafeRawBufferPointer) -> (key: UnsafeRawBufferPointer, bytes: Int)? {
        guard let keyEnd = Self.keyEnd(in: bytes), bytes.count - keyEnd >= rest.count,
            rest.withUnsafeBytes({ $0.elementsEqual(bytes[keyEnd..<(keyEnd + rest.count)]) })
        else { return nil }
        return (UnsafeRawBufferPointer(rebasing: bytes[Self.start.utf8CodeUnitCount..<keyEnd]), keyEnd + rest.count)
    }

    /// Nil: they begin with something else, or the key is not a plain one.
    private static func keyEnd(in bytes: UnsafeRawBufferPointer) -> Int? {
        let keyStart = start.utf8CodeUnitCount
        guard bytes.count > keyStart else { return nil }
        for index in 0..<keyStart where bytes[index] != start.utf8Start[index] { return nil }
        var end = keyStart
        while end < bytes.count, isPlain(bytes[end]) { end += 1 }
        guard end > keyStart, end < bytes.count, bytes[end] == 0x20, end - keyStart <= Limits.formerKeyBytesMax else {
            return nil
        }
        return end
    }

    /// Whether it stands for itself. A point may be more.
    private static func isPlain(_ byte: UInt8) -> Bool {
        switch byte {
        case UInt8(ascii: "a")...UInt8(ascii: "z"), UInt8(ascii: "A")...UInt8(ascii: "Z"), UInt8(ascii: "0")...UInt8(ascii: ":"),
            UInt8(ascii: "-"), UInt8(ascii: "_"):
            true
        default: false
        }
    }
}
