import TorcBase
import TorcModel
import TorcReplication

/// Limits the entries and bytes that one step of a walk visits.
package struct WalkBudget {
    package private(set) var entries: Int
    private var bytes = Limits.piecePayloadMax
    /// The cost of an entry; 1 if nil.
    private var weight: ((EntryView) -> Int)?

    package init(entries: Int, weight: ((EntryView) -> Int)? = nil) { (self.entries, self.weight) = (entries, weight) }

    package var isSpent: Bool { entries <= 0 || bytes <= 0 }

    /// A flushed key costs little, since nothing is done with it.
    mutating func skip() { bytes -= Limits.piecePayloadMax / 16_384 }

    mutating func charge(_ view: EntryView) {
        entries -= weight?(view) ?? 1
        bytes -= view.key.count + view.value.count
    }
}
