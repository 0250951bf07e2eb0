import TorcBase
import TorcModel

/// Commands that go to a slot's primary as they are, and are run there in one step. Only their effects are logged.
package struct Procedure: Equatable, Sendable {
    package enum Manner: Equatable, Sendable {
        /// A transaction: all its commands, none of which waits.
        case whole
        /// One command, which may wait, or be answered in pieces.
        case alone
        /// Commands that each get the reply and the limits that they would have alone. The leader may run only the first ones, or none,
        /// and answers with a `PipelineReply`.
        case pipeline
        /// A blocking command that has waited, with the number of the waiter that was woken.
        case woken(UInt64)
        /// More of a long reply.
        case piece(ProcedureReply.Rest)
    }

    package var manner = Manner.whole
    package let database: Database
    /// In which its replies are written.
    package let version: RESPVersion
    package var commands: [RESPCommand]
    /// One for each command that runs a script, in their order; nil: nobody knows it.
    package var scripts: [Script?] = []
    /// What its scripts may do (`Rights.bytes`); nil: everything.
    package var rights: [UInt8]?
    /// A line of `rights` that lets no script write.
    package static let readOnlyRight: [UInt8] = Array("readonly".utf8)
    package var isOfReadOnlyClient: Bool {
        rights?.split(separator: UInt8(ascii: "\n")).contains(Self.readOnlyRight[...]) == true
    }
    package static let rightsBytesMax = 64 * 1024
    /// All must be met, or nothing is done: the answer is `aborted` at the first that is not. Their actions are `read`.
    package var expectations: [KeyedWrite] = []
    /// Of each of them: how far the slot was when it was found so.
    package var watchedAt: [Version] = []
    /// Its commands decide that, not their outcome: one that happened to change nothing is logged too, so that it does not change
    /// something when it comes again.
    package var isWrite: Bool
    /// What is done where a member has no room.
    package enum Need: UInt8, Sendable {
        /// Each command that adds data is refused.
        case asItComes
        /// All is: a transaction must not remove a job, and then fail to put it elsewhere.
        case room
        /// Nothing is: it puts back what was there a moment ago.
        case nothing
    }

    package var need = Need.asItComes
    /// True if the reply is to name the undeclared keys that its scripts read, for a client that caches.
    package var reportsReads: Bool = false
    /// How many primaries may vanish with it before it is run no more: what kills a node must not walk round the ring. Its coordinator
    /// alone knows this.
    package var lossesMax = UInt8(3)
    /// A script that has run before is hardly why a node died, and libraries take its errors badly, so it gets a second primary.
    package static let lossesOfProvenScriptMax: UInt8 = 2
    /// For a read at `one`: the copy must have reached this version. Only its coordinator knows this.
    package var floor: Version = .zero
    /// True if it is to run as a cross-slot transaction. Only its coordinator knows this.
    package var spansSlots: Bool = false
    /// True if its client must be able to tell its log entries from those of others. Only its coordinator knows this.
    package var commitsAlone: Bool = false
    /// True for a cluster client's flush, which covers the shards that its coordinator leads. Only that coordinator knows this.
    package var flushesOwnShards: Bool = false

    package init(_ commands: [RESPCommand], in database: Database, _ version: RESPVersion, isWrite: Bool) {
        self.commands = commands
        self.database = database
        self.version = version
        self.isWrite = isWrite
    }

    /// Sent under the request id of one that is run no more. It gets that one's answer, or sees to it that there never is another than
    /// `OperationFault.interrupted`.
    package static func inquiry(in database: Database = .zero, _ version: RESPVersion = .two, isWrite: Bool = true) -> Procedure {
        Procedure([], in: database, version, isWrite: isWrite)
    }

    package var wokenWaiter: UInt64? { if case .woken(let number) = manner { number } else { nil } }
    package var isInquiry: Bool { commands.isEmpty }

    package func isOf(_ slot: Slot) -> Bool { database.slot ?? slot == slot && expectations.allSatisfy { $0.isOf(slot) } }

    /// An upper bound of its bytes in a frame with script references, where each script's text counts once.
    package var size: Int {
        commands.reduce(0) { $0 + $1.size + 4 * $1.count + 4 } + scriptBytes
            + expectations.reduce(0) { $0 + 40 + $1.key.count } + (rights?.count ?? 0)
    }
}

extension Procedure: WireFormat {
    /// Set in the byte of `need` if `rights` follow.
    private static let rightsFollow: UInt8 = 0x80
    /// Set in the same byte for `Database.zeroInOneSlot`.
    private static let zeroInOneSlot: UInt8 = 0x40
    private static let readsAreReported: UInt8 = 0x20

    package func write(to writer: inout ByteWriter) {
        writer.write(commands)
        writer.write(database.number)
        writer.write(version == .three)
        writer.write(isWrite)
        writer.write(
            need.rawValue | (rights == nil ? 0 : Self.rightsFollow) | (database == .zeroInOneSlot ? Self.zeroInOneSlot : 0)
                | (reportsReads ? Self.readsAreReported : 0))
        if let rights { writer.write(rights) }
        writer.write(expectations)
        writer.write(watchedAt)
        writeScripts(to: &writer)
        switch manner {
        case .whole: writer.write(UInt8(0))
        case .alone: writer.write(UInt8(1))
        case .pipeline: writer.write(UInt8(4))
        case .woken(let number):
            writer.write(UInt8(2))
            writer.write(number)
        case .piece(let rest):
            writer.write(UInt8(3))
            writer.write(rest)
        }
    }

    package init(from reader: inout ByteReader) throws(DecodeError) {
        commands = try reader.readArray(elementBytesMin: 8)
        let numbered: Database = Database(number: try reader.readUInt8())
        version = try reader.readBool() ? .three : .two
        isWrite = try reader.readBool()
        let flags = try reader.readUInt8()
        database = flags & Self.zeroInOneSlot == 0 ? numbered : DatabaseLayout.single.resolve(numbered)
        if flags & Self.rightsFollow != 0 { rights = try reader.readBytes(max: Self.rightsBytesMax) }
        guard let need = Need(rawValue: flags & ~(Self.rightsFollow | Self.zeroInOneSlot | Self.readsAreReported)) else {
            throw .invalid("procedure")
        }
        (self.need, reportsReads) = (need, flags & Self.readsAreReported != 0)
        expectations = try reader.readArray(elementBytesMin: 9)
        watchedAt = try reader.readArray(elementBytesMin: 8)
        try readScripts(from: &reader)
        switch try reader.readUInt8() {
        case 0: manner = .whole
        case 1: manner = .alone
        case 2: manner = .woken(try reader.readUInt64())
        case 3: manner = .piece(try reader.read())
        case 4: manner = .pipeline
        default: throw .invalid("procedure")
        }
    }
}

extension RESPCommand: WireFormat {
    package func write(to writer: inout ByteWriter) {
        writer.write(UInt32(count))
        guard hasLargeWords else { return withWords { for word in $0 { writer.write(word) } } }
        for index in 0..<count { writer.write(self[index]) }
    }

    package init(from reader: inout ByteReader) throws(DecodeError) {
        let count: Int = try reader.readCount(elementBytesMin: 4)
        guard count > 0 else { throw .invalid("command") }
        var start: ByteReader = reader
        let before: Int = reader.remaining
        var longest: Int = 0
        for _ in 0..<count { longest = max(longest, try reader.readRange(max: Limits.procedureBytesMax).count) }
        guard longest < Limits.largeValueBytes else {
            self = try RESPCommand(count: count, withLargeWordsFrom: &start)
            return
        }
        let fields: Range<Int> = start.skip(before - reader.remaining)
        self = reader.withBytes { RESPCommand(count: count, fields: UnsafeRawBufferPointer(rebasing: $0[fields])) }
    }

    /// Large words get memory of their own and a digest, as those of a client do.
    private init(count: Int, withLargeWordsFrom reader: inout ByteReader) throws(DecodeError) {
        var (small, words, large): ([UInt8], [Range<Int>], [LargeWord]) = ([], [], [])
        for _ in 0..<count {
            let word: [UInt8] = try reader.readBytes(max: Limits.procedureBytesMax)
            if word.count < Limits.largeValueBytes {
                words.append(small.count..<small.count + word.count)
                small += word
            } else {
                words.append(Self.placeOfLarge(large.count))
                large.append(LargeWord(bytes: word, digest: ContentDigest(of: word)))
            }
        }
        self = small.withUnsafeBytes { RESPCommand($0, words: words, large: large) }
    }
}
