import TorcBase
import TorcEngine
import TorcModel

/// What the thread of a long command hands back to the loop.
struct LongResult {
    let answer: WriteAnswer
    /// One piece for each log entry, in reverse order.
    private(set) var effects: [[LogEntry.KeyedChange]] = []
    private(set) var events: [NameEvent] = []
    private(set) var capacityNeeded: Write?

    init(_ answer: WriteAnswer) { self.answer = answer }

    /// - Parameter countMax: the changes in one piece; nil if all must go into one.
    init(_ answer: WriteAnswer, changesOf view: GatedView, countMax: Int?) {
        let draft: Draft = view.draft
        (self.answer, events, capacityNeeded) = (answer, draft.events ?? [], view.capacityNeeded)
        var (piece, bytes): ([LogEntry.KeyedChange], Int) = ([], 0)
        // A flush comes first, so that it does not hide the keys that the command set afterwards.
        for marker in draft.databasesUnderFlush.filter(draft.hasFlushed).map(draft.marker(of:)) {
            piece.append(draft.change(of: marker))
        }
        draft.forEachChanged { entry in
            guard Space(of: entry.name, in: entry.slot) != .flush else { return }
            let size: Int = entry.name.count + entry.bytes.count
            if let countMax, !piece.isEmpty, piece.count >= countMax || bytes + size > Limits.piecePayloadMax {
                effects.append(exchange(&piece, with: []))
                bytes = 0
            }
            piece.append(draft.change(of: entry))
            bytes += size
        }
        if !piece.isEmpty { effects.append(piece) }
        effects.reverse()
    }
}
