import TorcBase

/// One element of a node's answer to a `CommandQuestion`: a client, a log entry or some counts. The asking node makes one reply of
/// the rows of all nodes. The command defines what the fields mean.
package struct ReplyRow: Equatable, Sendable {
    package let numbers: [Int64]
    package let bytes: [UInt8]

    package init(_ numbers: [Int64] = [], bytes: [UInt8] = []) {
        self.numbers = numbers
        self.bytes = bytes
    }

    /// One of its numbers, or 0 if the sender gave fewer.
    package subscript(index: Int) -> Int64 { index < numbers.count ? numbers[index] : 0 }

    /// Its bytes in a frame.
    package var size: Int { 8 + 8 * numbers.count + bytes.count }
}

extension ReplyRow: WireFormat {
    package func write(to writer: inout ByteWriter) {
        writer.write(numbers)
        writer.write(bytes)
    }

    package init(from reader: inout ByteReader) throws(DecodeError) {
        let numbers: [Int64] = try reader.readArray(elementBytesMin: 8)
        self.init(numbers, bytes: try reader.readBytes(max: Limits.procedureBytesMax))
    }
}

extension [ReplyRow] {
    /// The sum of one number over all rows.
    package func sum(_ index: Int = 0) -> Int64 { reduce(0) { $0 &+ $1[index] } }
}
