import TorcEngine
import TorcModel
import TorcRedis

extension Context {
    /// Whether the command only adds elements behind those that blocked clients are about to get. On a busy key such a command does not
    /// wait for them, or a pipeline to idle workers would need a commit for each job.
    package func addsBehind(_ promise: KeyPromise, _ info: CommandInfo) -> Bool {
        switch info.name {
        case "lpush", "lpushx": !promise.popsFront
        case "rpush", "rpushx": !promise.popsBack
        case "zadd": (try? SortedSetCommands.addsBehind(promise, self)) ?? false
        case "xadd": promise.additionCount < lengthKeptByAddition
        default: false
        }
    }

    /// How many of the latest messages this XADD is sure not to trim.
    private var lengthKeptByAddition: Int {
        let option: Int = words[2].means("nomkstream") ? 3 : 2
        guard words[option].means("maxlen") else { return words[option].means("minid") ? 0 : .max }
        return (words[option + 1].integer ?? words[min(option + 2, count - 1)].integer).map(Int.init(clamping:)) ?? 0
    }
}
