import TorcBase
import TorcEngine
import TorcModel
import TorcProtocol
import TorcRedis
import TorcRequests

@testable import TorcCommands

/// A slot that is a dictionary, with the keys of database 1. Each command is one write.
final class OneSlot {
    let database = Database(number: 1)
    var entries: [[UInt8]: Entry] = [:]
    var now = Timestamp(milliseconds: 1_700_000_000_000)
    var plainStringBytesMax = Int.max
    /// What the current write has read of the slot. A large value is shared, and so counts nothing.
    private(set) var copiedBytes = 0
    private var sequence: UInt64 = 0
    private(set) lazy var context = Context(
        on: Draft { [unowned self] entry, draft in
            guard let found = entries[Array(entry.name)] else { return }
            if found.value.count < Limits.largeValueBytes { copiedBytes += found.value.count }
            draft.fill(entry, with: found)
        })

    var slot: Slot { database.slot(of: []) }

    /// Starts a write. Its changes stay in the draft.
    func begin() {
        sequence += 1
        context.draft.begin(Version(rawValue: sequence), in: slot, at: now, notesEvents: true)
        context.draft.plainStringBytesMax = plainStringBytesMax
        (context.database, context.wait, copiedBytes) = (database, nil, 0)
    }

    /// Where it throws nothing has happened.
    func write<Result>(_ body: (Context) throws -> Result) rethrows -> Result {
        begin()
        let result = try body(context)
        let draft = context.draft
        draft.noteGarbage()
        draft.forEachChanged { entries[Array($0.name)] = draft.copy(of: $0) }
        return result
    }

    /// Runs a command as part of the current write.
    func perform(_ words: [[UInt8]], _ version: RESPVersion = .two) throws {
        context.reply = RESPWriter(version)
        guard let handler = Handlers.all[words[0][...].text.lowercased()] else { throw RedisFault("ERR unknown command") }
        let copies = words.map { word in
            let copy = context.draft.scratch(word.count)
            copy.copyBytes(from: word)
            return Bytes(copy)
        }
        try copies.withUnsafeBufferPointer {
            context.words = $0
            try handler(context)
        }
    }

    func perform(_ line: String) throws { try perform(line.utf8.split(separator: 0x20).map(Array.init)) }

    /// - Returns: the reply.
    func run(_ words: [[UInt8]], _ version: RESPVersion = .two) -> [UInt8] {
        do {
            try write { _ in try perform(words, version) }
        } catch {
            context.reply = RESPWriter(version)
            context.reply.refuse(error as? RedisFault ?? .syntax)
        }
        return context.reply.output.whole
    }

    /// Words between blanks; in the reply a blank stands for each end of a line.
    @discardableResult
    func run(_ line: String, _ version: RESPVersion = .two) -> String {
        run(line.utf8.split(separator: 0x20).map(Array.init), version)[...].text.split(separator: "\r\n").joined(separator: " ")
    }
}
