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
    /// The keys whose records, values or pages it lacks. They may repeat.
    private var keys: [[UInt8]] = []
    private var known: Set<Survey> = []

    var isEmpty: Bool { slots.isEmpty && surveys.isEmpty }
    var count: Int { slots.values.reduce(surveys.count) { $0 + max($1.names.count, 1) } }

    mutating func add(_ survey: Survey) { if known.insert(survey).inserted { surveys.append(survey) } }

    mutating func note(key: [UInt8]) { if keys.last != key { keys.append(key) } }

    package func concern(anyOf names: Set<[UInt8]>) -> Bool { keys.contains(where: names.contains) }

    /// Whether it has to list or count the keys of one of those slots. A span also holds slots outside its range.
    package func survey(anyOf slots: SlotSet) -> Bool {
        surveys.contains { survey in
            switch survey.walk {
            case .keys, .census: survey.indices.count > 1 || Slot(survey.indices.lowerBound).map(slots.contains) == true
            case .pages, .members: false
            }
        }
    }
}

extension Slot {
    /// The range of indices that has only this slot.
    var indices: Range<Int> { index..<index + 1 }
}
