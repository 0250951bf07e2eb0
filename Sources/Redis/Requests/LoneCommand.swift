import TorcBase
import TorcModel
import TorcRequests

/// A command that needs no connection of Redis around it: what JSON, HTTP, `TorcClient` and `torc` take.
package struct LoneCommand: Sendable {
    package let words: RESPCommand
    package let info: CommandInfo
    package let isWrite: Bool
    /// Its first; nil for PUBLISH and FUNCTION. A function that is called without keys runs where the empty key is.
    package let key: [UInt8]?
    package let database: Database
    package private(set) var spansSlots: Bool = false

    package init(_ words: RESPCommand, in database: Database) throws(RedisFault) {
        guard let info = CommandTable.find(words.slice(0)) else { throw CommandTable.unknown(words) }
        guard info.standsAlone else { throw RedisFault("ERR '\(info.name)' is served in the protocol of Redis only") }
        guard info.accepts(count: words.count) else { throw .arity(info.name) }
        if info.isContainer { _ = try info.checkedPlace(of: words) }
        self.words = words
        self.info = info
        self.database = database
        switch info.kind {
        case .script(let kind):
            isWrite = !kind.isReadOnly
            key = try kind.keyCount(of: words) == 0 ? [] : Self.firstKey(of: info.keys(of: words))
        case .data, .session, .node:
            isWrite = info.page(of: words)?.flags.contains("write") == true
            key = info.publishes || info.usesFunctions ? nil : try Self.firstKey(of: info.keys(of: words))
        }
        if let slot, database == .zero { spansSlots = info.keys(of: words).contains { Slot(key: $0) != slot } }
        guard (0..<words.count).allSatisfy({ words.slice($0).count <= Limits.valueBytesMax }) else {
            throw RedisFault("ERR value is over the limit of \(Limits.valueBytesMax) bytes")
        }
        guard procedure.size <= Limits.procedureBytesMax else {
            throw RedisFault("ERR command is over the limit of \(Limits.procedureBytesMax) bytes")
        }
    }

    private static func firstKey(of keys: [[UInt8]]) throws(RedisFault) -> [UInt8] {
        guard let first = keys.first else { throw RedisFault("ERR syntax error: the command names no key") }
        for key in keys { if let fault = key.withUnsafeBytes(RedisFault.init(ofKey:)) { throw fault } }
        return first
    }

    package var slot: Slot? { key.map(database.slot) }

    /// Whether its answer may take as long as it says itself.
    package var mayWait: Bool {
        guard info.mayWait else { return false }
        return !info.name.hasPrefix("xread") || (1..<words.count).contains { words.slice($0).means("block") }
    }

    package var procedure: Procedure {
        var procedure = Procedure([words], in: database, .three, isWrite: isWrite)
        (procedure.manner, procedure.spansSlots) = (.alone, spansSlots)
        return procedure
    }
}

extension CommandInfo {
    /// Whether it can be a `LoneCommand`. MOVE and SWAPDB are of two databases.
    package var standsAlone: Bool {
        switch kind {
        case .data: name != "move" && name != "swapdb"
        case .script, .session, .node: publishes || usesFunctions
        }
    }

    /// True for FCALL, FCALL_RO and FUNCTION.
    package var usesFunctions: Bool {
        switch kind {
        case .script(let kind): kind.isFunction
        case .node(.function): true
        default: false
        }
    }
}
