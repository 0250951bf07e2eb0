import TorcCommands
import TorcRDB
import TorcRedis
import TorcRequests

/// All libraries of a ring at one time. A change makes a new set.
///
/// Invariant: no two libraries have the same name, and no two functions have names that differ only in case.
package final class FunctionSet {
    /// Every node compiles all of it on its loop.
    package static let bytesMax: Int = 8 << 20

    /// In the order of loading.
    package let libraries: [FunctionLibrary]
    /// What FUNCTION DUMP returns, and what the ring stores.
    package let payload: [UInt8]
    /// The SHA-1 of `payload`.
    package let sha: [UInt8]
    private let items: [[UInt8]: ScriptCache.Item]

    package convenience init() { self.init([], items: [:]) }

    private init(_ libraries: [FunctionLibrary], items: [[UInt8]: ScriptCache.Item]) {
        (self.libraries, self.items) = (libraries, items)
        payload = DumpPayload.encode(libraries: libraries.map(\.text))
        sha = Lua.sha(of: payload[...])
    }

    package var functionCount: Int { items.count }

    /// - Parameter quote: stands around a library's name in the error. Redis has one for LOAD, and none for RESTORE.
    package func adding(_ added: [FunctionLibrary], replaces: Bool, quote: String = "") throws(RedisFault) -> FunctionSet {
        let names: Set<[UInt8]> = Set(added.map(\.name))
        let all: [FunctionLibrary] = libraries.filter { !replaces || !names.contains($0.name) } + added
        guard all.reduce(0, { $0 + $1.text.count }) <= Self.bytesMax else { throw Self.tooLarge }
        var seen: Set<[UInt8]> = []
        if let twice = all.first(where: { !seen.insert($0.name).inserted }) {
            throw RedisFault("ERR Library \(quote)\(twice.name[...].text)\(quote) already exists")
        }
        var items: [[UInt8]: ScriptCache.Item] = [:]
        for function in all.lazy.flatMap(\.functions)
        where items.updateValue(function.item, forKey: Self.key(function.name)) != nil {
            throw RedisFault("ERR Function \(function.name[...].text) already exists")
        }
        return FunctionSet(all, items: items)
    }

    package func removing(_ name: [UInt8]) throws(RedisFault) -> FunctionSet {
        guard libraries.contains(where: { $0.name == name }) else { throw RedisFault("ERR Library not found") }
        return try FunctionSet().adding(libraries.filter { $0.name != name }, replaces: false)
    }

    /// Compiles a library, unless this set has it.
    package func library(of text: [UInt8], _ runner: CommandRunner) throws(RedisFault) -> FunctionLibrary {
        guard text.count <= Self.bytesMax else { throw Self.tooLarge }
        if let known = libraries.first(where: { $0.text == text }) { return known }
        return try runner.lua.load(library: text)
    }

    /// The libraries in a payload of FUNCTION DUMP.
    package func libraries(in payload: [UInt8], _ runner: CommandRunner) throws(RedisFault) -> [FunctionLibrary] {
        let texts: [[UInt8]]
        do throws(RDBError) {
            texts = try DumpPayload.decode(libraries: payload, bytesMax: 3 * Self.bytesMax)
        } catch {
            throw error == .tooLarge ? Self.tooLarge : RedisFault(rdb: error)
        }
        return try texts.map { text throws(RedisFault) in try library(of: text, runner) }
    }

    func find(_ name: some Sequence<UInt8>) -> ScriptCache.Item? { items[Self.key(name)] }

    /// As `ScriptCache.proven`.
    package func proven(_ name: UnsafeRawBufferPointer) -> Script? { find(name).flatMap { $0.hasRun ? $0.script : nil } }

    private static let tooLarge: RedisFault = RedisFault(
        "ERR the libraries of a ring may have \(bytesMax) bytes in all: delete one, or make it shorter")

    private static func key(_ name: some Sequence<UInt8>) -> [UInt8] { name.map { (0x41...0x5A).contains($0) ? $0 | 0x20 : $0 } }
}
