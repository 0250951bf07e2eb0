import TorcModel
import TorcProcedures
import TorcProtocol
import TorcRedis
import TorcRequests

/// The jobs of FUNCTION and FCALL on a Redis connection.
enum FunctionJobs {
    /// The commands that have arrived when the read begins share its result.
    static func readingLibraries(before goOn: @escaping (RedisConversation, FunctionSet) -> Void) -> any RedisJob {
        ClosureJob { conversation in
            let inputCount: UInt64 = conversation.inputCount
            conversation.redis.functions.read(orElse: { [weak conversation] in conversation?.finish(with: $0) }) {
                [weak conversation] functions in
                guard let conversation else { return }
                conversation.readFunctions = (functions, inputCount)
                conversation.end { goOn(conversation, functions) }
            }
        }
    }

    static func running(function command: RESPCommand) -> any RedisJob {
        ClosureJob { conversation in
            conversation.readFunctions = nil
            conversation.redis.run(function: command, conversation.session.version) {
                [weak conversation] outcome, written in
                if let written { conversation?.lastWrite = (Space.scriptSlot, written) }
                conversation?.finish(with: outcome)
            }
        }
    }
}
