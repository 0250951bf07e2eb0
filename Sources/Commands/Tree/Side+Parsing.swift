import TorcEngine
import TorcRedis
import TorcRequests

extension Side {
    init(_ word: Bytes, front: StaticString = "left", back: StaticString = "right") throws(RedisFault) {
        guard word.means(front) || word.means(back) else { throw .syntax }
        self = word.means(front) ? .front : .back
    }

    /// The end from which a blocking command pops; nil for one that reads streams.
    package init?(poppedBy command: RESPCommand) {
        func has(_ index: Int, _ word: StaticString) -> Bool { index < command.count && command.slice(index).means(word) }
        if has(0, "blpop") || has(0, "bzpopmin") {
            self = .front
        } else if has(0, "brpop") || has(0, "brpoplpush") || has(0, "bzpopmax") {
            self = .back
        } else if has(0, "blmove") {
            self = has(3, "left") ? .front : .back
        } else if has(0, "blmpop") || has(0, "bzmpop"), command.count > 2, let keyCount = command.slice(2).integer,
            (0..<Int64(command.count)).contains(keyCount)
        {
            self = has(3 + Int(keyCount), "left") || has(3 + Int(keyCount), "min") ? .front : .back
        } else {
            return nil
        }
    }
}
