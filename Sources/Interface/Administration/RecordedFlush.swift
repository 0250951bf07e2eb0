import TorcBase
import TorcModel

/// A client's FLUSHDB, FLUSHALL or SWAPDB, as HISTORY lists it.
package struct RecordedFlush: Equatable, Sendable {
    package let time: Timestamp
    package let command: String
    package let user: String
    package let address: String

    package init(time: Timestamp, command: String, user: String, address: String) {
        (self.time, self.command, self.user, self.address) = (time, command, user, address)
    }
}

// The form is on disk: do not change it.
extension RecordedFlush: WireFormat {
    package func write(to writer: inout ByteWriter) {
        writer.write(time)
        for text in [command, user, address] { writer.write(text) }
    }

    package init(from reader: inout ByteReader) throws(DecodeError) {
        let max: Int = Limits.keyBytesMax
        try self.init(
            time: reader.read(), command: reader.readString(max: max), user: reader.readString(max: max),
            address: reader.readString(max: max))
    }
}
