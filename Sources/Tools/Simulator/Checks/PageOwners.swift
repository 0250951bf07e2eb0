import TorcModel

/// Whose the pages of a slot are, after each committed write.
struct PageOwners {
    private struct Counts {
        var pages = 0
        var heads = 0
        var garbage = 0
    }

    private var counts: [CollectionID: Counts] = [:]
    private var changed: [CollectionID] = []

    mutating func change(_ name: [UInt8], in slot: Slot, from old: Entry?, to new: Entry?) {
        let space = Space(of: name, in: slot)
        for case (let entry?, let sign) in [(old, -1), (new, 1)] {
            let isNamed = space == .pages || space == .garbage
            guard let id = isNamed ? name.withUnsafeBytes(CollectionID.init(ofName:)) : entry.content.head?.id else { continue }
            switch space {
            case .pages: counts[id, default: Counts()].pages += sign
            case .garbage: counts[id, default: Counts()].garbage += sign
            default: counts[id, default: Counts()].heads += sign
            }
            changed.append(id)
        }
    }

    /// What is wrong with those that have changed since this was asked last.
    mutating func takeProblem() -> String? {
        defer { changed = [] }
        let wrong = changed.lazy.compactMap { [counts] in counts[$0] }.first { $0.pages > 0 && $0.heads + $0.garbage != 1 }
        return wrong.map { "\($0.pages) pages with \($0.heads) heads, named \($0.garbage) times as garbage" }
    }
}
