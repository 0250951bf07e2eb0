import TorcBase

/// One command in the bytes that its client sent. It stands for a procedure of that command alone, and is valid only within the call
/// that is given it.
package struct CommandView {
    package static let argumentCountMax: Int = 64

    package let resp: UnsafeRawBufferPointer
    /// The script that it runs, which somebody else keeps alive.
    package let script: Unmanaged<Script>?
    package let database: Database
    package let flags: Flags

    /// They are on the wire: do not change them. Bit 7 is taken by `Database.oneSlotBit`.
    package struct Flags: OptionSet, Sendable {
        package let rawValue: UInt8

        package init(rawValue: UInt8) { self.rawValue = rawValue }

        package static var writes: Flags { Flags(rawValue: 1) }
        package static var addsData: Flags { Flags(rawValue: 2) }
        package static var resp3: Flags { Flags(rawValue: 4) }
    }

    package init(_ resp: UnsafeRawBufferPointer, script: Script? = nil, in database: Database, _ flags: Flags) {
        self.resp = resp
        self.script = script.map(Unmanaged.passUnretained)
        self.database = database
        self.flags = flags
    }

    package var isWrite: Bool { flags.contains(.writes) }
    package var version: RESPVersion { flags.contains(.resp3) ? .three : .two }

    /// - Returns: nil if the bytes are no command, which only a peer can cause.
    @inline(__always)
    package func withArguments<Result>(_ body: (UnsafeBufferPointer<UnsafeRawBufferPointer>) -> Result) -> Result? {
        resp.withCommand(at: 0, bulkBytesMax: Limits.largeValueBytes) { arguments, _ in body(arguments) }
    }

    /// A copy that can wait, and be sent again.
    package var procedure: Procedure {
        let command: RESPCommand? = withArguments { arguments in RESPCommand(count: arguments.count) { arguments[$0] } }
        var procedure: Procedure = Procedure(command.map { [$0] } ?? [], in: database, version, isWrite: isWrite)
        procedure.manner = .alone
        if flags.contains(.addsData) { procedure.need = .room }
        if let script {
            procedure.scripts = [script.takeUnretainedValue()]
            procedure.lossesMax = Procedure.lossesOfProvenScriptMax
        }
        return procedure
    }
}

/// The reply to a `CommandView`, valid only within the call that is given it.
package struct ReplyView {
    package let resp: UnsafeRawBufferPointer
    /// Of the write, or of the slot when it was read.
    package let version: Version
    /// Nil for a write.
    package let lookups: (all: UInt16, misses: UInt16)?

    package init(_ resp: UnsafeRawBufferPointer, version: Version, lookups: (all: UInt16, misses: UInt16)? = nil) {
        self.resp = resp
        self.version = version
        self.lookups = lookups
    }
}

extension Outcome {
    /// What the command's procedure would have come to, but for the time of a write.
    package init(_ view: ReplyView) {
        var reply: ProcedureReply = ProcedureReply(only: view.resp)
        guard let lookups = view.lookups else {
            self = .written(version: view.version, timestamp: Timestamp(milliseconds: 0), result: .reply(reply.bytes))
            return
        }
        reply.append(ReadSummary(version: view.version, lookups: UInt32(lookups.all), misses: UInt32(lookups.misses)))
        self = .answer(.reply(reply.bytes))
    }
}
