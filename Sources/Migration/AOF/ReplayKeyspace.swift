import TorcCommands
import TorcConsole
import TorcModel
import TorcRDB
import TorcRedis
import TorcSnapshot

/// The databases of an AOF during its replay. A key of the base file stays on disk until a command uses it.
///
/// Invariant: a key is either unread or loaded. A key whose value cannot be computed is loaded as unsupported, and so is each key
/// that is computed from it.
final class ReplayKeyspace {
    private enum Value {
        case entry(Entry)
        /// As `RDBKey.Content.unsupported`.
        case unsupported(String)
    }

    private final class Table {
        /// Offsets in the base file, by the fingerprints of the keys.
        var unread: [SIMD2<Int>: Int] = [:]
        var loaded: [[UInt8]: Value] = [:]
    }

    private let base: FileSnapshot?
    private let engine: ReplayEngine = ReplayEngine()
    private var tables: [Int: Table] = [:]
    /// By their numbers in the base file, which SWAPDB does not change.
    private var baseTables: [Int: Table] = [:]

    init(base: FileSnapshot?) { self.base = base }

    var keyCount: Int { tables.values.reduce(0) { $0 + $1.unread.count + $1.loaded.count } }

    /// Call it for each key of the base file, before any command.
    func index(_ key: KeyName, at offset: Int) {
        baseTables[key.database] = table(key.database)
        table(key.database).unread[Self.fingerprint(key.bytes)] = offset
    }

    func forEach(_ take: (RDBKey) throws(CLIError) -> Void) throws(CLIError) {
        let numbers: [Int: Int] = baseTables.compactMapValues { table in tables.first { $0.value === table }?.key }
        try base?.forEachWithOffset { record, offset throws(CLIError) in
            guard case .key(let key) = record, let number = numbers[key.database],
                table(number).unread[Self.fingerprint(key.name)] == offset
            else { return }
            try take(RDBKey(database: number, name: key.name, expiry: key.expiry, content: key.content))
        }
        for (number, table) in tables.sorted(by: { $0.key < $1.key }) {
            for (name, value) in table.loaded { try take(record(of: value, named: KeyName(number, name))) }
        }
    }

    // MARK: Commands

    /// - Returns: nil if it has run. Otherwise nothing has changed, and the text says what Torc does not support.
    func run(_ command: LoggedCommand, _ handler: Handler, in database: Int) -> String? {
        var obstacle: String?
        let read: ([UInt8]) -> Entry? = { [self] name in
            switch value(of: KeyName(database, name)) {
            case .entry(let entry): return entry
            case .unsupported(let what): obstacle = what
            case nil: break
            }
            return nil
        }
        do throws(RedisFault) { try engine.run(command, handler, reading: read) } catch {
            return obstacle ?? "this \(command.name.uppercased()) in an AOF (\(error.message.text)); BGREWRITEAOF removes it"
        }
        if let obstacle { return obstacle }
        engine.commit { name, entry in set(KeyName(database, name), to: entry.map(Value.entry)) }
        return nil
    }

    func remove(_ key: KeyName) { set(key, to: nil) }

    func markUnsupported(_ key: KeyName, _ what: String) { set(key, to: .unsupported(what)) }

    func move(_ source: KeyName, to target: KeyName, replaces: Bool) {
        guard let moved = value(of: source), replaces || value(of: target) == nil else { return }
        table(source.database).loaded[source.bytes] = nil
        set(target, to: moved)
    }

    func copy(_ source: KeyName, to target: KeyName, replaces: Bool) {
        guard let original = value(of: source), replaces || value(of: target) == nil else { return }
        set(target, to: value(from: record(of: original, named: source)))
    }

    func swap(_ one: Int, _ other: Int) { (tables[one], tables[other]) = (tables[other], tables[one]) }

    func flush(where isFlushed: (Int) -> Bool) {
        for (number, table) in tables where isFlushed(number) {
            for case .entry(let entry) in table.loaded.values { engine.release(entry, replacedBy: nil) }
            (table.unread, table.loaded) = ([:], [:])
        }
    }

    // MARK: Values

    private static func fingerprint(_ name: [UInt8]) -> SIMD2<Int> { KeyName(0, name).fingerprint }

    private func table(_ number: Int) -> Table {
        if let table = tables[number] { return table }
        let table: Table = Table()
        tables[number] = table
        return table
    }

    private func value(of key: KeyName) -> Value? {
        let table: Table = table(key.database)
        if let value = table.loaded[key.bytes] { return value }
        guard let offset = table.unread.removeValue(forKey: Self.fingerprint(key.bytes)) else { return nil }
        table.loaded[key.bytes] = base?.key(at: offset).map(value(from:)) ?? .unsupported("files that change while they are read")
        return table.loaded[key.bytes]
    }

    private func set(_ key: KeyName, to value: Value?) {
        let table: Table = table(key.database)
        let new: Entry? = if case .entry(let entry) = value { entry } else { nil }
        switch exchange(&table.loaded[key.bytes], with: value) {
        case .entry(let old): engine.release(old, replacedBy: new)
        case .unsupported: break
        case nil: table.unread[Self.fingerprint(key.bytes)] = nil
        }
    }

    private func value(from key: RDBKey) -> Value {
        switch key.content {
        case .unsupported(let what): return .unsupported(what)
        case .value(let value):
            do throws(RedisFault) { return .entry(try engine.store(value, expiry: key.expiry)) } catch {
                return .unsupported("this value (\(error.message.text))")
            }
        }
    }

    private func record(of value: Value, named key: KeyName) -> RDBKey {
        var expiry: UInt64?
        var content: RDBKey.Content
        switch value {
        case .unsupported(let what): content = .unsupported(what)
        case .entry(let entry):
            expiry = entry.expiry?.milliseconds
            do throws(RedisFault) { content = .value(try engine.load(entry)) } catch {
                content = .unsupported("this value (\(error.message.text))")
            }
        }
        return RDBKey(database: key.database, name: key.bytes, expiry: expiry, content: content)
    }
}
