import CTorcLua
import TorcRequests

/// A text in Lua, and the functions that it registers.
package struct FunctionLibrary {
    package struct Function {
        package let name: [UInt8]
        package let description: [UInt8]?
        package let flags: [String]
        /// What a call sends to the leader.
        let item: ScriptCache.Item
    }

    private static let flagNames: [(bit: Int, name: String)] = [
        (TORC_LUA_NO_WRITES, "no-writes"), (TORC_LUA_ALLOW_OOM, "allow-oom"), (TORC_LUA_ALLOW_STALE, "allow-stale"),
        (TORC_LUA_NO_CLUSTER, "no-cluster"), (TORC_LUA_CROSS_SLOT, "allow-cross-slot-keys"),
    ]

    package let text: [UInt8]
    package private(set) var name: [UInt8] = []
    package private(set) var functions: [Function] = []
    package let sha: [UInt8]
    /// Functions with the same flags share a script, so a procedure that calls several has the text once.
    private var scripts: [Int: Script] = [:]

    init(text: [UInt8], sha: [UInt8]) { (self.text, self.sha) = (text, sha) }

    mutating func add(_ name: [UInt8], description: [UInt8]?, flags: Int, of library: [UInt8]) {
        self.name = library
        let bits: Int = flags & (TORC_LUA_NO_WRITES | TORC_LUA_ALLOW_OOM)
        let script: Script = scripts[bits] ?? Script(library: text, sha: sha, flags: bits)
        scripts[bits] = script
        let names: [String] = Self.flagNames.filter { flags & $0.bit != 0 }.map(\.name)
        functions.append(Function(name: name, description: description, flags: names, item: ScriptCache.Item(script)))
    }
}

/// A function travels as a script: its library's text, under that text's SHA-1 with the function's flags as the last digit.
extension Script {
    fileprivate convenience init(library text: [UInt8], sha: [UInt8], flags: Int) {
        self.init(compiled: text, sha: sha.dropLast() + [UInt8(ascii: "0") + UInt8(flags)], flags: flags)
    }

    var isFunctionThatAllowsOOM: Bool { Int(sha.last ?? 0) & TORC_LUA_ALLOW_OOM != 0 }
}
