/// Commands that go to a slot's primary as they are, and are run there in one step. Only their effects are logged.
package struct Procedure: Equatable, Sendable {
    package let database: Database
    /// In which its replies are written.
    package let version: RESPVersion
    package let commands: [RESPCommand]
    /// One for each command that runs a script, in their order; nil: nobody knows it.
    package var scripts: [Script?] = []
    /// All must be met, or nothing is done, as those of a `Transaction`.
    package var expectations: [KeyedWrite] = []
    /// Its commands decide that, not their outcome: one that happened to change nothing is logged too, so that it does not change
    /// something when it comes again.
    package var isWrite: Bool
    /// How many primaries may vanish with it before it is run no more: what kills a node must not walk round the ring. Its coordinator
    /// alone knows this.
    package var lossesMax = UInt8.max

    package init(_ commands: [RESPCommand], in database: Database, _ version: RESPVersion, isWrite: Bool) {
        self.commands = commands
        self.database = database
        self.version = version
        self.isWrite = isWrite
    }

    /// Sent under the request id of one that is run no more. It gets that one's answer, or sees to it that there never is another than
    /// `OperationFault.interrupted`.
    package static var inquiry: Procedure { Procedure([], in: .zero, .two, isWrite: true) }

    package var isInquiry: Bool { commands.isEmpty }

    /// In a frame, at the most.
    package var size: Int {
        commands.reduce(0) { $0 + $1.size + 4 * $1.count + 4 } + scripts.reduce(0) { $0 + 64 + ($1?.text.count ?? 0) }
            + expectations.reduce(0) { $0 + 32 + $1.key.count }
    }
}

extension Procedure: WireFormat {
    package func write(to writer: inout ByteWriter) {
        writer.write(commands)
        writer.write(database.number)
        writer.write(version == .three)
        writer.write(isWrite)
        writer.write(expectations)
        writer.write(UInt32(scripts.count))
        for script in scripts { writer.write(script) }
    }

    package init(from reader: inout ByteReader) throws(DecodeError) {
        commands = try reader.readArray(elementBytesMin: 8)
        database = Database(number: try reader.readUInt8())
        version = try reader.readBool() ? .three : .two
        isWrite = try reader.readBool()
        expectations = try reader.readArray(elementBytesMin: 9)
        for _ in 0..<(try reader.readCount(elementBytesMin: 1)) { scripts.append(try reader.readOptional()) }
    }
}

extension RESPCommand: WireFormat {
    package func write(to writer: inout ByteWriter) {
        writer.write(UInt32(count))
        for index in 0..<count { writer.write(self[index]) }
    }

    package init(from reader: inout ByteReader) throws(DecodeError) {
        var words: [[UInt8]] = []
        for _ in 0..<(try reader.readCount(elementBytesMin: 4)) {
            words.append(try reader.readBytes(max: Limits.procedureBytesMax))
        }
        guard !words.isEmpty else { throw .invalid("command") }
        self.init(words)
    }
}
