import TorcModel
import TorcRequests

/// What a run of a cross-slot transaction has found that it lacks.
package struct Misses {
    /// A walk through some slots.
    package struct Survey: Hashable {
        package let walk: SlotFetch.Walk
        package let indices: Range<Int>
        /// About how much it will find, if that is known.
        package var bytes: Int = 0
    }

    /// Records by their names.
    package internal(set) var slots: [Slot: SlotFetch] = [:]
    /// In the order in which the run needed them.
    package private(set) var surveys: [Survey] = []
    private var known: Set<Survey> = []

    var isEmpty: Bool { slots.isEmpty && surveys.isEmpty }
    var count: Int { slots.values.reduce(surveys.count) { $0 + max($1.names.count, 1) } }

    mutating func add(_ survey: Survey) { if known.insert(survey).inserted { surveys.append(survey) } }

    /// Whether fetching these may lock keys in one of those slots. A span also holds slots outside its range.
    package func concern(_ others: SlotSet) -> Bool {
        slots.contains { others.contains($0.key) && !$0.value.names.isEmpty }
            || surveys.contains { $0.indices.count > 1 || Slot($0.indices.lowerBound).map(others.contains) == true }
    }
}

extension Slot {
    /// The range of indices that has only this slot.
    var indices: Range<Int> { index..<index + 1 }
}
