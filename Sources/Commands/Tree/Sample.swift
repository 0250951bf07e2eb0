import TorcBase
import TorcRedis

/// The words and the reply of HRANDFIELD, SRANDMEMBER and ZRANDMEMBER. Ranks are drawn, so all elements are equally likely.
struct Sample {
    private let context: Context
    /// Negative: with repeats. Nil: one, and no array.
    private let count: Int?
    let hasValues: Bool

    /// - Parameter option: the word that asks for values.
    init(_ context: Context, option: StaticString) throws(RedisFault) {
        self.context = context
        count = context.count > 2 ? try context.signedAmount(2) : nil
        hasValues = context.count > 3
        guard hasValues, let count else { return }
        guard context.count == 4, context[3].means(option) else { throw .syntax }
        guard abs(count) <= Int.max / 2 else { throw RedisFault("ERR value is out of range") }
    }

    func replyNothing() { if count == nil { context.reply.null() } else { context.reply.array(0) } }

    /// - Parameter skipped: ranks that are never drawn, ascending.
    func reply(from tree: Tree, skipping skipped: [Int] = [], _ write: (Item) throws(RedisFault) -> Void) throws(RedisFault) {
        let total = try tree.count - skipped.count
        guard total >= 0 else { throw .damaged }
        func item(at rank: Int) throws(RedisFault) -> Item {
            try tree.item(at: rank + skipped.indices.partition { index throws(RedisFault) in skipped[index] - index <= rank })
        }
        guard let count else { return try write(item(at: context.draw(below: total))) }
        let length = count < 0 ? -count : min(count, total)
        context.beginElements(length, paired: hasValues)
        // A shuffle of the ranks, of which only the displaced ones are kept.
        var displaced: [Int: Int] = [:]
        for index in 0..<length {
            var rank = index
            if count < 0 {
                rank = context.draw(below: total)
            } else if count < total {
                let other = index + context.draw(below: total - index)
                rank = displaced.updateValue(displaced[index] ?? index, forKey: other) ?? other
            }
            try context.spend(4)
            if hasValues { context.beginPair() }
            try write(item(at: rank))
        }
    }
}
