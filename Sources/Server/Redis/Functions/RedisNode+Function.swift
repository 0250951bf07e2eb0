import TorcModel
import TorcProcedures
import TorcProtocol
import TorcRedis

/// FUNCTION.
extension RedisNode {
    func takeFunction(_ command: RESPCommand) throws(RedisFault) -> any RedisJob {
        switch try FunctionCommand(command) {
        case .load(let text, let replaces):
            let library: FunctionLibrary = try latestFunctions.library(of: text, runner)
            return FunctionChangeJob(reply: library.name) { set throws(RedisFault) in
                try set.adding([library], replaces: replaces, quote: "'")
            }
        case .restore(let payload, let policy):
            let libraries: [FunctionLibrary] = try latestFunctions.libraries(in: payload, runner)
            return FunctionChangeJob(isWhole: policy == .flush) { set throws(RedisFault) in
                try set.adding(libraries, replaces: policy == .replace)
            }
        case .delete(let name): return FunctionChangeJob { set throws(RedisFault) in try set.removing(name) }
        case .flush: return FunctionChangeJob(isWhole: true) { $0 }
        case .list(let pattern, let withCode): return reading { $0.writeList(matching: pattern, withCode: withCode, to: &$1) }
        case .dump: return reading { $1.bulk($0.payload) }
        case .stats: return reading { $0.writeStats(to: &$1) }
        case .kill: return try takeScript(RESPCommand([Array("script".utf8), Array("kill".utf8)]))
        }
    }

    private func reading(_ write: @escaping (FunctionSet, inout RESPWriter) -> Void) -> any RedisJob {
        FunctionReadJob { conversation, functions in conversation.say { write(functions, &$0) } }
    }
}
