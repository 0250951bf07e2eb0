import CTorcLua
import TorcProtocol
import TorcRedis

/// An interpreter with Redis's sandbox. It is made when the first script comes.
final class Lua {
    /// What a script can reach.
    protocol Host: AnyObject {
        /// - Returns: false: the script is to end here.
        func call(_ command: RESPCommand, _ writer: inout RESPWriter) -> Bool
        func log(_ line: String, level: Int)
    }

    private static let memoryBytesMax = 128 << 20
    private static let noMemory = RedisFault("OOM no memory for scripts")
    /// Of the memory for replies so much is kept between scripts.
    private static let keptBytesMax = 64 << 10

    private var state: OpaquePointer?
    private var host: (any Host)?
    private var writer = RESPWriter(.two)
    /// The reply to the latest call, where it does not move.
    private var shown = UnsafeMutableRawBufferPointer.allocate(byteCount: 0, alignment: 1)

    deinit {
        if let state { torc_lua_free(state) }
        shown.deallocate()
    }

    var memoryBytes: Int { state.map { torc_lua_memory($0) } ?? 0 }

    private func opened() throws(RedisFault) -> OpaquePointer {
        if state == nil { state = torc_lua_new(Limits.procedureMillisecondsMax, Self.memoryBytesMax, Limits.valueBytesMax) }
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
        return Script(sha: sha, text: text, isReadOnly: flags & Int(TORC_LUA_NO_WRITES) != 0)
    }

    /// - Parameter command: has its keys and further words.
    /// - Returns: whether it came to its end, and its reply, which is valid until the next use.
    func run(_ script: Script, _ command: RESPCommand, keyCount: Int, _ version: RESPVersion, seed: UInt64, for host: any Host)
        throws(RedisFault) -> (hasReturned: Bool, reply: UnsafeRawBufferPointer)
    {
        let state = try opened()
        self.host = host
        defer {
            self.host = nil
            if shown.count > Self.keptBytesMax { resizeShown(to: 0) }
        }
        var reply = torc_lua_bytes()
        let end = withWords(of: command) { words in
            script.text.withUnsafeBytes { text in
                script.sha.withUnsafeBufferPointer { sha in
                    var run = torc_lua_script(
                        text: torc_lua_bytes(text), sha: sha.baseAddress, words: words.baseAddress, key_count: keyCount,
                        word_count: words.count, resp: Int32(version.rawValue), seed: seed,
                        host: Unmanaged.passUnretained(self).toOpaque(),
                        call: {
                            Lua.at($0)?.call(UnsafeBufferPointer(start: $1, count: $2), $3 == 3 ? .three : .two)
                                ?? torc_lua_bytes()
                        },
                        log: { Lua.at($0)?.host?.log(String(decoding: $2.buffer.prefix(1_024), as: UTF8.self), level: Int($1)) })
                    return torc_lua_run(state, &run, &reply)
                }
            }
        }
        return (end == TORC_LUA_RETURNED, reply.buffer)
    }

    private func withWords(of command: RESPCommand, _ body: (UnsafeBufferPointer<torc_lua_bytes>) -> Int32) -> Int32 {
        command.withWords { word in
            let count = command.count - ScriptCommand.firstKey
            return withUnsafeTemporaryAllocation(of: torc_lua_bytes.self, capacity: count) { words in
                for index in 0..<count {
                    words.initializeElement(
                        at: index,
                        to: torc_lua_bytes(word(ScriptCommand.firstKey + index)))
                }
                return body(UnsafeBufferPointer(rebasing: words[..<count]))
            }
        }
    }

    private static func at(_ pointer: UnsafeMutableRawPointer?) -> Lua? {
        pointer.map { Unmanaged.fromOpaque($0).takeUnretainedValue() }
    }

    private func call(_ words: UnsafeBufferPointer<torc_lua_bytes>, _ version: RESPVersion) -> torc_lua_bytes {
        if writer.version != version { writer = RESPWriter(version) }
        defer { writer.output.removeAll(keptMax: Self.keptBytesMax) }
        // A script may name one long string thousands of times.
        if words.isEmpty || words.reduce(0, { $0 + $1.count }) > Limits.procedureBytesMax {
            writer.refuse(.tooLong)
        } else if host?.call(RESPCommand(count: words.count) { words[$0].buffer }, &writer) != true {
            return torc_lua_bytes()
        }
        return writer.output.withWhole { bytes in
            if bytes.count > shown.count { resizeShown(to: bytes.count) }
            shown.copyMemory(from: bytes)
            return torc_lua_bytes(UnsafeRawBufferPointer(rebasing: shown[..<bytes.count]))
        }
    }

    private func resizeShown(to count: Int) {
        shown.deallocate()
        shown = .allocate(byteCount: count, alignment: 1)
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
