import TorcBase
import TorcModel

/// Divides changes into pieces that each fit a log entry.
package struct EffectPieces {
    private let changesMax: Int?
    private var pieces: [[LogEntry.KeyedChange]] = []
    private var bytesOfLast: Int = 0

    /// - Parameter changesMax: the changes in one piece; nil if all must go into one.
    package init(changesMax: Int?) { self.changesMax = changesMax }

    /// The last piece comes first.
    package var reversed: [[LogEntry.KeyedChange]] { pieces.reversed() }

    package mutating func append(_ item: LogEntry.KeyedChange) {
        var size: Int = item.key.count
        if case .set(let content, _) = item.change { size += content.bytes.count }
        let isFull: Bool =
            changesMax.map { pieces.last?.count ?? 0 >= $0 || bytesOfLast + size > Limits.piecePayloadMax } ?? false
        if pieces.isEmpty || isFull {
            pieces.append([])
            bytesOfLast = 0
        }
        pieces[pieces.count - 1].append(item)
        bytesOfLast += size
    }
}
