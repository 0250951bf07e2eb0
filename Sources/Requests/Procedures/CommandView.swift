import TorcBase
import TorcModel

/// One command, or those of a transaction or pipeline, in the bytes that the client sent. It is the borrowed form of a `Procedure`, and
/// is valid only within the call that is given it.
package struct CommandView {
    package static let argumentCountMax: Int = 64

    package let resp: UnsafeRawBufferPointer
    /// The only script that its commands run. Somebody else keeps it alive.
    package let script: Unmanaged<Script>?
    package let database: Database
    package let flags: Flags

    /// They are on the wire: do not change them. Bit 7 is taken by `Database.oneSlotBit`.
    package struct Flags: OptionSet, Sendable {
        package let rawValue: UInt8

        package init(rawValue: UInt8) { self.rawValue = rawValue }

        package init(_ version: RESPVersion, reportsReads: Bool) {
            self = [version == .three ? .resp3 : [], reportsReads ? .reportsReads : []]
        }

        package static var writes: Flags { Flags(rawValue: 1) }
        package static var addsData: Flags { Flags(rawValue: 2) }
        package static var resp3: Flags { Flags(rawValue: 4) }
        /// The bytes are what stood between MULTI and EXEC. The replies may come as one piece, or as one each.
        package static var transaction: Flags { Flags(rawValue: 8) }
        /// As `Procedure.Manner.pipeline`.
        package static var pipeline: Flags { Flags(rawValue: 16) }
        /// As `Procedure.reportsReads`.
        package static var reportsReads: Flags { Flags(rawValue: 32) }
    }

    package init(_ resp: UnsafeRawBufferPointer, script: Script? = nil, in database: Database, _ flags: Flags) {
        self.resp = resp
        self.script = script.map(Unmanaged.passUnretained)
        self.database = database
        self.flags = flags
    }

    package var isWrite: Bool { flags.contains(.writes) }
    package var isPipeline: Bool { flags.contains(.pipeline) }
    /// True for a transaction or pipeline.
    package var isList: Bool { !flags.isDisjoint(with: [.transaction, .pipeline]) }
    package var version: RESPVersion { flags.contains(.resp3) ? .three : .two }

    /// - Returns: nil if the bytes are no command, which only a peer can cause.
    @inline(__always)
    package func withArguments<Result>(_ body: (UnsafeBufferPointer<UnsafeRawBufferPointer>) -> Result) -> Result? {
        resp.withCommand(at: 0, bulkBytesMax: Limits.largeValueBytes) { arguments, _ in body(arguments) }
    }

    /// Shows the arguments of each command, for as long as `body` returns true.
    /// - Returns: true if it has shown all.
    @inline(__always)
    package func forEachCommand(_ body: (UnsafeBufferPointer<UnsafeRawBufferPointer>) -> Bool) -> Bool {
        var offset: Int = 0
        while offset < resp.count {
            let size: Int? = resp.withCommand(at: offset, bulkBytesMax: Limits.largeValueBytes) { body($0) ? $1.count : 0 }
            guard let size, size > 0 else { return false }
            offset += size
        }
        return true
    }

    /// A copy that can wait, and be sent again.
    package var procedure: Procedure {
        var procedure: Procedure = Procedure(commands, in: database, version, isWrite: isWrite)
        procedure.manner = !isList ? .alone : isPipeline ? .pipeline : .whole
        if flags.contains(.addsData) { procedure.need = .room }
        if let script {
            procedure.scripts = Array(repeating: script.takeUnretainedValue(), count: procedure.commands.count)
            (procedure.lossesMax, procedure.reportsReads) = (Procedure.lossesOfProvenScriptMax, flags.contains(.reportsReads))
        }
        return procedure
    }

    /// The commands of a list share one copy. Empty if the bytes are malformed.
    private var commands: [RESPCommand] {
        guard isList else { return withArguments { arguments in [RESPCommand(count: arguments.count) { arguments[$0] }] } ?? [] }
        var (scanner, arguments, commands): (RESPScanner, [Range<Int>], [Range<Int>]) = (
            RESPScanner(bytes: resp, position: 0), [], []
        )
        arguments.reserveCapacity(resp.count / 8)
        commands.reserveCapacity(16)
        while scanner.position < resp.count {
            guard let count = scanner.count() else { return [] }
            for _ in 0..<count {
                guard let argument = scanner.bulk(max: Limits.largeValueBytes) else { return [] }
                arguments.append(argument)
            }
            commands.append(arguments.count - count..<arguments.count)
        }
        return commands.map(RESPCommand(resp, words: arguments).part)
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
        var reply: ProcedureReply = ProcedureReply(ReplyPiece.bytes(of: view.resp))
        guard let lookups = view.lookups else {
            self = .written(version: view.version, timestamp: Timestamp(milliseconds: 0), result: .reply(reply.bytes))
            return
        }
        reply.append(ReadSummary(version: view.version, lookups: UInt32(lookups.all), misses: UInt32(lookups.misses)))
        self = .answer(.reply(reply.bytes))
    }
}
