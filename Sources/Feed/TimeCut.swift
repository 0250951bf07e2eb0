import TorcDefects
import TorcModel
import TorcRequests

/// Finds the state of a moment between two consistent points (docs/design/feed.md#between-points).
///
/// It keeps a prefix of each log: the entries from before that moment. A transaction of several entries is kept if all its prepares are
/// in those prefixes, and then with all its effects, however late they were applied. Its locks have kept other writes off those keys.
///
/// Invariant: a prefix has no effect of a transaction that is left out. So it ends early if the leaders' clocks disagree on their order.
package struct TimeCut {
    private let end: Timestamp
    private let defect: Defect?
    private var leftOut: Set<UInt64> = []
    /// The logs whose prefix has ended, and the transaction that has last prepared each lock, as far as the spans have been passed.
    private var ended: Set<FeedPosition.Log> = []
    private var transactions: [UInt64: UInt64] = [:]

    /// - Parameters:
    ///   - time: it is rounded down to a tenth of a second.
    ///   - spans: all from one consistent point to a later one.
    package init(before time: Timestamp, in spans: [FeedSpan], defect: Defect? = nil) {
        (end, self.defect) = (FeedSpan.tick(of: time), defect)
        var count: Int
        repeat {
            count = leftOut.count
            for span in spans { _ = pass(span) }
            (ended, transactions) = ([], [:])
        } while leftOut.count > count
    }

    /// Call this for each chunk of those spans, in their order.
    /// - Returns: the chunk with only the records that belong to the state.
    package mutating func applied(to chunk: FeedChunk) -> FeedChunk {
        var (kept, rest): (FeedChunk, ArraySlice<UInt8>) = (FeedChunk(endingAt: chunk.progress), chunk.records[...])
        for span in chunk.spans {
            if pass(span) { kept.records += rest.prefix(span.bytes) }
            rest = rest.dropFirst(span.bytes)
        }
        return kept
    }

    /// - Returns: whether the span's records are kept.
    private mutating func pass(_ span: FeedSpan) -> Bool {
        if span.time >= end { ended.insert(span.log) }
        switch span.role {
        case .plain: break
        case .prepare(let lock, let transaction):
            transactions[lock] = transaction
            if ended.contains(span.log), !has(.keepLatePrepares) { leftOut.insert(transaction) }
            if span.bytes > 0, leftOut.contains(transaction) { ended.insert(span.log) }
        case .apply(let lock):
            guard let transaction = transactions[lock] else { break }
            guard leftOut.contains(transaction) else { return !has(.dropLateEffects) || !ended.contains(span.log) }
            if has(.passLeftOutEffects) { return false }
            ended.insert(span.log)
        }
        return !ended.contains(span.log)
    }

    private func has(_ defect: Defect) -> Bool {
        #if DEFECTS
            self.defect == defect
        #else
            false
        #endif
    }
}
