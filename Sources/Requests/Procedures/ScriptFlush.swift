import TorcBase
import TorcModel

/// A FLUSHDB, FLUSHALL or SWAPDB that a script has run. It travels with the reply, since only the client's node knows who sent the script.
package struct ScriptFlush: Equatable, Sendable {
    package let time: Timestamp
    package let command: RESPCommand
    /// The number of the selected database.
    package let database: UInt8

    package init(time: Timestamp, command: RESPCommand, database: UInt8) {
        (self.time, self.command, self.database) = (time, command, database)
    }
}

extension ScriptFlush: WireFormat {
    package func write(to writer: inout ByteWriter) {
        writer.write(time)
        writer.write(command)
        writer.write(database)
    }

    package init(from reader: inout ByteReader) throws(DecodeError) {
        try self.init(time: reader.read(), command: reader.read(), database: reader.readUInt8())
    }
}
