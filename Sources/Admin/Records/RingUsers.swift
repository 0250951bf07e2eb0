import TorcBase
import TorcModel

/// Who may use the ring, as nodes keep it and hand it on. What it says is a `UserBook`, which only the doors of a node read.
///
/// It lies in the ring as an entry that is replaced only by who has read it, so each change has a number of its own.
package struct RingUsers: Equatable, Sendable {
    /// A reserved name (`OwnEntry`). The tag puts it into the slot of the ring's history.
    package static let name = Array("{".utf8) + RingHistory.name + Array("}users".utf8)
    package static let slot = Slot(key: name)
    package static let bookBytesMax = 1024 * 1024
    private static let numberMax: UInt64 = 1 << 62

    package let number: UInt64
    package let book: [UInt8]

    package init(_ book: [UInt8], after earlier: RingUsers?) {
        number = (earlier?.number ?? 0) + 1
        self.book = book
    }

    /// Two have one number only where a repair has set their slot back; all nodes choose the same of them.
    package func supersedes(_ other: RingUsers?) -> Bool {
        guard let other else { return true }
        return number == other.number ? other.book.lexicographicallyPrecedes(book) : number > other.number
    }
}

extension RingUsers: WireFormat {
    package func write(to writer: inout ByteWriter) {
        writer.write(number)
        writer.write(book)
    }

    package init(from reader: inout ByteReader) throws(DecodeError) {
        number = try reader.readUInt64()
        book = try reader.readBytes(max: Self.bookBytesMax)
        guard (1...Self.numberMax).contains(number) else { throw .invalid("users of the ring") }
    }

    package init(entry value: [UInt8]) throws(DecodeError) {
        var reader = ByteReader(value)
        try self.init(from: &reader)
    }

    package var entry: [UInt8] {
        var writer = ByteWriter()
        writer.write(self)
        return writer.bytes
    }
}
