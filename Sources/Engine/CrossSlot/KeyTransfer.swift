import TorcBase
import TorcModel

/// MOVE or COPY to another database, as a cross-slot transaction.
///
/// Equal keys of two databases may have equal names, so the draft knows its two keys by their index in `places`.
struct KeyTransfer {
    static let sourceKey: [UInt8] = [0]
    static let targetKey: [UInt8] = [1]

    let places: [Relocation.Place]
    private let keepsSource: Bool
    private let replaces: Bool

    init?(_ operation: Operation) {
        switch operation {
        case .relocation(.whole(.move(let source, let target))):
            (places, keepsSource, replaces) = ([source, target], false, false)
        case .relocation(.whole(.copy(let source, let target, let replaces))):
            (places, keepsSource, self.replaces) = ([source, target], true, replaces)
        default: return nil
        }
    }

    /// A collection of more than one piece is refused as too large. Its coordinator then streams it, as it does for SWAPDB.
    func run(on view: CrossSlotView) -> WriteAnswer {
        let draft: Draft = view.draft
        let (source, target): (DraftEntry, DraftEntry) = (draft.entry(Self.sourceKey), draft.entry(Self.targetKey))
        guard let original = draft.copy(of: source), replaces || !target.isThere else { return .conflict(.nothing) }
        guard original.content.head?.pageBytes ?? 0 <= Limits.piecePayloadMax,
            let content = keepsSource ? view.duplicate(original.content, from: source.slot, to: target.slot) : original.content
        else { return .refused(.relocationTooLarge) }
        draft.put(content, expiry: original.expiry, at: target)
        if !keepsSource {
            draft.remove(source)
            draft.note(.moveFrom, of: source)
        }
        draft.note(.new, of: target)
        draft.note(keepsSource ? .copyTo : .moveTo, of: target)
        return .written()
    }
}
