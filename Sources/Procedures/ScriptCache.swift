import Glibc
import TorcBase
import TorcRedis
import TorcRequests

/// The scripts that a node knows without asking the ring: what EVAL brought, and what it has fetched. Beyond its bound the half goes that
/// was not used for longest.
package final class ScriptCache {
    package final class Item {
        package let script: Script
        /// Whether a primary has run it for this node, and lived.
        package var hasRun = false
        /// Whether it has been part of a procedure.
        var wasSent: Bool = false
        fileprivate var usedAt: UInt64 = 0

        init(_ script: Script) { self.script = script }

        fileprivate var bytes: Int { script.text.count + 256 }
    }

    private let lua: Lua
    private let bytesMax: Int
    /// By the beginning of their SHA-1.
    private var items: [UInt64: Item] = [:]
    /// Looked at first: to hash a text takes longer than to run a short one.
    private var latest: Item?
    private var uses: UInt64 = 0
    package private(set) var bytes = 0

    package init(for runner: CommandRunner, bytesMax: Int = 64 << 20) {
        lua = runner.lua
        self.bytesMax = bytesMax
    }

    package var count: Int { items.count }

    private static func key(_ sha: ArraySlice<UInt8>) -> UInt64 {
        sha.prefix(20).reduce(0) { $0 &* 1_099_511_628_211 &+ UInt64($1) }
    }

    /// As scripts are named: clients may write the digits in upper case.
    package static func normal(_ sha: ArraySlice<UInt8>) -> [UInt8] { sha.map { (0x41...0x46).contains($0) ? $0 | 0x20 : $0 } }

    package static func sha(of text: UnsafeRawBufferPointer) -> [UInt8] { Lua.sha(of: ArraySlice(text)) }

    package func find(sha: ArraySlice<UInt8>) -> Item? {
        if let latest, sha.withUnsafeBytes({ latest.script.sha.withUnsafeBytes($0.isSame) }) { return latest }
        let sha = Self.normal(sha)
        guard let item = items[Self.key(sha[...])], item.script.sha == sha else { return nil }
        return use(item)
    }

    /// - Throws: where it does not compile.
    package func add(_ text: ArraySlice<UInt8>) throws(RedisFault) -> Item {
        if let latest, text.withUnsafeBytes({ latest.script.text.withUnsafeBytes($0.isSame) }) { return latest }
        guard text.count <= Limits.valueBytesMax else { throw .tooLong }
        let sha = Lua.sha(of: text)
        if let known = find(sha: sha[...]) { return known }
        let item = Item(try lua.compile(Array(text), sha: sha))
        if bytes + item.bytes > bytesMax { shrink() }
        bytes += item.bytes - (items.updateValue(item, forKey: Self.key(sha[...]))?.bytes ?? 0)
        return use(item)
    }

    /// The script that a word of a command is or names, if it has run.
    package func proven(_ word: UnsafeRawBufferPointer, _ kind: ScriptCommand) -> Script? {
        let isLatest = latest.map { (kind.isBySHA ? $0.script.sha : $0.script.text).withUnsafeBytes(word.isSame) } ?? false
        let item = isLatest ? latest : find(sha: kind.isBySHA ? ArraySlice(word) : Self.sha(of: word)[...])
        return item?.hasRun == true ? item?.script : nil
    }

    package func removeAll() { (items, latest, bytes) = ([:], nil, 0) }

    private func use(_ item: Item) -> Item {
        uses += 1
        item.usedAt = uses
        latest = item
        return item
    }

    private func shrink() {
        for (key, item) in items.sorted(by: { $0.value.usedAt < $1.value.usedAt }) where bytes > bytesMax / 2 {
            items[key] = nil
            bytes -= item.bytes
        }
    }
}
