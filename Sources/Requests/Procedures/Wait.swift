import TorcBase

/// What a blocking command that found nothing waits for.
package struct Wait: Equatable, Sendable {
    /// Waiters stand in one line where what serves one of them would serve each.
    package struct Line: Hashable, Sendable {
        package let name: [UInt8]
        /// What is waited for under that name: elements of a list, news for a group.
        package let purpose: [UInt8]

        package init(name: [UInt8], purpose: [UInt8]) {
            self.name = name
            self.purpose = purpose
        }
    }

    package let lines: [Line]
    /// 0: without end.
    package let milliseconds: UInt64
    /// What is to be tried then.
    package let command: RESPCommand

    package init(in lines: [Line], milliseconds: UInt64, toTry command: RESPCommand) {
        self.lines = lines
        self.milliseconds = milliseconds
        self.command = command
    }
}

extension Wait: WireFormat {
    package func write(to writer: inout ByteWriter) {
        writer.write(lines)
        writer.write(milliseconds)
        writer.write(command)
    }

    package init(from reader: inout ByteReader) throws(DecodeError) {
        lines = try reader.readArray(elementBytesMin: 8)
        milliseconds = try reader.readUInt64()
        command = try reader.read()
    }
}

extension Wait.Line: WireFormat {
    package func write(to writer: inout ByteWriter) {
        writer.write(name)
        writer.write(purpose)
    }

    package init(from reader: inout ByteReader) throws(DecodeError) {
        name = try reader.readBytes(max: Limits.nameBytesMax)
        purpose = try reader.readBytes(max: Limits.procedureBytesMax)
    }
}
