import TorcBase
import TorcEngine
import TorcKeyspace
import TorcModel
import TorcRequests

/// What the thread of a long command hands back to the loop.
struct LongResult {
    let answer: WriteAnswer
    /// One piece for each log entry, in reverse order.
    private(set) var effects: [[LogEntry.KeyedChange]] = []
    /// The same for the `NewPages`, which are written first.
    private(set) var pages: [[LogEntry.KeyedChange]] = []
    private(set) var events: [NameEvent] = []
    private(set) var capacityNeeded: Write?
    /// Of a `JoinedRead`.
    private(set) var outcome: Outcome?

    init(_ answer: WriteAnswer) { self.answer = answer }

    init(joined outcome: Outcome) { (answer, self.outcome) = (.written(), outcome) }

    /// - Parameter countMax: the changes in one piece; nil if all must go into one.
    init(_ answer: WriteAnswer, changesOf view: GatedView, countMax: Int?) {
        let draft: Draft = view.draft
        (self.answer, events, capacityNeeded) = (answer, draft.events ?? [], view.capacityNeeded)
        var pieces: EffectPieces = EffectPieces(changesMax: countMax)
        var newPages: NewPages? = draft.spansRing ? countMax.map(NewPages.init(changesMax:)) : nil
        // A flush comes first, so that it does not hide the keys that the command set afterwards.
        for marker in draft.databasesUnderFlush.filter(draft.hasFlushed).map(draft.marker(of:)) {
            pieces.append(draft.change(of: marker))
        }
        draft.forEachChanged { entry in
            guard Space(of: entry.name, in: entry.slot) != .flush, newPages?.add(entry, of: draft) != true else { return }
            pieces.append(draft.change(of: entry))
        }
        for change in newPages?.unmarking ?? [] { pieces.append(change) }
        (effects, pages) = (pieces.reversed, newPages?.reversedPieces ?? [])
    }
}
