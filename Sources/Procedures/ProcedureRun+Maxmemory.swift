import TorcRedis
import TorcRequests

/// Redis's rules for a database that is over its `maxmemory`. Called only while some database may be.
extension ProcedureRun {
    /// A script that has begun to write is not stopped halfway, so one that first removes a job may put it elsewhere.
    func checkMaxmemory(for info: CommandInfo) throws(RedisFault) {
        let isExempt: Bool = script != nil && scriptIgnoresMaxmemory
        if info.addsData, !isExempt, let reason = view?.memoryRefusal(in: database) { throw RedisFault(.full(reason)) }
        if info.isWrite { scriptIgnoresMaxmemory = true }
    }

    /// A function, or a script with a `#!` line, is judged before it starts, by its flags.
    func checkMaxmemory(for script: Script, isFunction: Bool) throws(RedisFault) {
        scriptIgnoresMaxmemory = script.text.starts(with: "#!".utf8)
        guard scriptIgnoresMaxmemory, !script.isReadOnly, let reason = view?.memoryRefusal(in: database) else { return }
        if isFunction {
            guard script.isFunctionThatAllowsOOM else { throw RedisFault(.full(reason)) }
            return
        }
        let flags: [ArraySlice<UInt8>] = script.text.prefix { $0 != UInt8(ascii: "\n") }.split { " =,\r".utf8.contains($0) }
        guard flags.contains(where: { $0.elementsEqual("allow-oom".utf8) }) else { throw RedisFault(.full(reason)) }
    }
}
