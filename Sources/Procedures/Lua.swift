import CTorcLua
import TorcBase
import TorcRedis
import TorcRequests

/// An interpreter with Redis's sandbox. It is made when the first script comes.
final class Lua {
    /// On the loop a script that needs more is run again in slices.
    static let memoryBytesMaxOnLoop: Int = 128 << 20
    static let memoryBytesMax: Int = 1 << 30
    /// A text is compiled on the loop, and peers wait a second for this node.
    private static let compileMillisecondsMax: UInt32 = 250
    private static let noMemory = RedisFault("OOM no memory for scripts")

    /// What one run may allocate.
    var bytesMax: Int { didSet { if let state { torc_lua_limit_memory(state, bytesMax) } } }
    private var state: OpaquePointer?

    init(bytesMax: Int = memoryBytesMaxOnLoop) { self.bytesMax = bytesMax }

    deinit {
        if let state { torc_lua_free(state) }
    }

    var memoryBytes: Int { state.map { torc_lua_memory($0) } ?? 0 }

    /// The state of a library's variables before the latest call; nil if there is nothing to restore.
    var savepoint: UInt64? { state.map { torc_lua_savepoint($0) }.flatMap { $0 == 0 ? nil : $0 } }
    var savesVariables: Bool { state.map { torc_lua_saves_variables($0) } ?? true }

    func restore(_ savepoint: UInt64) { if let state { torc_lua_restore(state, savepoint) } }

    private func opened() throws(RedisFault) -> OpaquePointer {
        if state == nil { state = torc_lua_new(Self.compileMillisecondsMax, bytesMax, Limits.replyBytesMax) }
        guard let state else { throw Self.noMemory }
        return state
    }

    static func sha(of text: ArraySlice<UInt8>) -> [UInt8] {
        Array(unsafeUninitializedCapacity: Script.shaBytes) { digits, count in
            text.withUnsafeBytes { torc_lua_sha1(torc_lua_bytes($0), digits.baseAddress) }
            count = Script.shaBytes
        }
    }

    func compile(_ text: [UInt8], sha: [UInt8]) throws(RedisFault) -> Script {
        let state = try opened()
        var error = torc_lua_bytes()
        let flags = text.withUnsafeBytes { Int(torc_lua_check(state, torc_lua_bytes($0), sha, &error)) }
        guard flags >= 0 else { throw RedisFault(bytes: Array(error.buffer)) }
        return Script(compiled: text, sha: sha, flags: flags)
    }

    func load(library text: [UInt8]) throws(RedisFault) -> FunctionLibrary {
        let state: OpaquePointer = try opened()
        let sha: [UInt8] = Self.sha(of: text[...])
        var library: FunctionLibrary = FunctionLibrary(text: text, sha: sha)
        var error: torc_lua_bytes = torc_lua_bytes()
        let add: torc_lua_found = { host, found in
            guard let found = found?.pointee else { return }
            host?.assumingMemoryBound(to: FunctionLibrary.self).pointee.add(
                Array(found.name.buffer), description: found.description.start == nil ? nil : Array(found.description.buffer),
                flags: Int(found.flags), of: Array(found.library.buffer))
        }
        let isLoaded: Bool = withUnsafeMutablePointer(to: &library) { host in
            text.withUnsafeBytes { torc_lua_list(state, torc_lua_bytes($0), sha, host, add, &error) }
        }
        guard isLoaded else { throw RedisFault(bytes: Array(error.buffer)) }
        return library
    }

    /// - Parameters:
    ///   - words: of its command.
    ///   - followsOwnCall: whether the previous call belongs to the same write set.
    ///   - mustSaveVariables: a function whose variables cannot be saved is not called.
    /// - Returns: how it ended, and its reply, which is valid until the next use.
    func run(
        _ script: Script, isFunction: Bool, followsOwnCall: Bool, mustSaveVariables: Bool, _ words: Words, keyCount: Int,
        _ version: RESPVersion,
        seed: UInt64, for host: ProcedureRun
    )
        throws(RedisFault) -> (hasReturned: Bool, hasExceeded: Bool, reply: UnsafeRawBufferPointer)
    {
        let state = try opened()
        let name: torc_lua_bytes = torc_lua_bytes(words[1])
        var reply = torc_lua_bytes()
        let end = withArguments(of: words) { words in
            script.text.withUnsafeBytes { text in
                script.sha.withUnsafeBufferPointer { sha in
                    var run = torc_lua_script(
                        text: torc_lua_bytes(text), sha: sha.baseAddress,
                        function: isFunction ? name : torc_lua_bytes(), follows_own_call: followsOwnCall,
                        must_save_variables: mustSaveVariables,
                        words: words.baseAddress, key_count: keyCount, word_count: words.count,
                        resp: Int32(version.rawValue), seed: seed,
                        host: Unmanaged.passUnretained(host).toOpaque(),
                        call: {
                            Lua.call(Lua.at($0), UnsafeBufferPointer(start: $1, count: $2), $3 == 3 ? .three : .two)
                        },
                        allows: { host, words, count in
                            UnsafeBufferPointer(start: words, count: count).map(\.buffer).withUnsafeBufferPointer {
                                Lua.at(host)?.allows($0).map { $0 ? 1 : 0 } ?? -1
                            }
                        },
                        log: { Lua.at($0)?.runner.log(String(decoding: $2.buffer.prefix(1_024), as: UTF8.self), Int($1)) },
                        must_end: { Lua.at($0)?.isLate(after: $1) ?? true })
                    return torc_lua_run(state, &run, &reply)
                }
            }
        }
        return (end == TORC_LUA_RETURNED, end == TORC_LUA_EXCEEDED, reply.buffer)
    }

    private func withArguments(of words: Words, _ body: (UnsafeBufferPointer<torc_lua_bytes>) -> Int32) -> Int32 {
        let count = words.count - ScriptCommand.firstKey
        return withUnsafeTemporaryAllocation(of: torc_lua_bytes.self, capacity: count) { arguments in
            for index in 0..<count {
                arguments.initializeElement(at: index, to: torc_lua_bytes(words[ScriptCommand.firstKey + index]))
            }
            return body(UnsafeBufferPointer(rebasing: arguments[..<count]))
        }
    }

    private static func at(_ pointer: UnsafeMutableRawPointer?) -> ProcedureRun? {
        pointer.map { Unmanaged.fromOpaque($0).takeUnretainedValue() }
    }

    private static func call(_ host: ProcedureRun?, _ given: UnsafeBufferPointer<torc_lua_bytes>, _ version: RESPVersion)
        -> torc_lua_bytes
    {
        withUnsafeTemporaryAllocation(of: UnsafeRawBufferPointer.self, capacity: given.count) { words in
            for index in given.indices { words.initializeElement(at: index, to: given[index].buffer) }
            return host?.call(UnsafeBufferPointer(rebasing: words[..<given.count]), version).map(torc_lua_bytes.init)
                ?? torc_lua_bytes()
        }
    }
}

extension torc_lua_bytes {
    fileprivate init(_ bytes: UnsafeRawBufferPointer) {
        self.init(start: bytes.baseAddress?.assumingMemoryBound(to: UInt8.self), count: bytes.count)
    }

    fileprivate var buffer: UnsafeRawBufferPointer { UnsafeRawBufferPointer(start: start, count: count) }
}

extension Output {
    func withWhole<R>(_ body: (UnsafeRawBufferPointer) -> R) -> R {
        hasShared ? whole.withUnsafeBytes(body) : bytes.withUnsafeBytes(body)
    }
}

extension Script {
    convenience init(compiled text: [UInt8], sha: [UInt8], flags: Int) {
        let name: [UInt8] = Array("publish".utf8)
        let mayPublish: Bool = text.indices.contains { text[$0...].starts(with: name) { $0 | 0x20 == $1 } }
        self.init(sha: sha, text: text, isReadOnly: flags & Int(TORC_LUA_NO_WRITES) != 0, mayPublish: mayPublish)
    }
}
