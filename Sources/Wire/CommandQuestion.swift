import TorcBase
import TorcRequests

/// A Redis command about the clients of all nodes, such as CLIENT LIST, as one node passes it to another.
/// The sender has checked the client's permissions.
package struct CommandQuestion: Equatable, Sendable {
    package let command: RESPCommand
    /// The protocol version of the client that asked.
    package let version: RESPVersion
    /// True if the receiver is to report what the command would do, and change nothing.
    package let isDryRun: Bool

    package init(_ command: RESPCommand, _ version: RESPVersion = .two, isDryRun: Bool = false) {
        self.command = command
        self.version = version
        self.isDryRun = isDryRun
    }
}

extension CommandQuestion: WireFormat {
    package func write(to writer: inout ByteWriter) {
        writer.write(command)
        writer.write(version == .three)
        writer.write(isDryRun)
    }

    package init(from reader: inout ByteReader) throws(DecodeError) {
        command = try reader.read()
        version = try reader.readBool() ? .three : .two
        isDryRun = try reader.readBool()
    }
}
