import TorcModel

/// The files of an archive, and the times that they can restore.
///
/// Invariant: `segments` ascend and do not overlap. A time can be restored if its segment names a snapshot that is here, and so are all
/// segments since that snapshot.
package struct ArchiveCatalog {
    /// A run of segments without a gap.
    package struct Window: Equatable {
        package var times: ClosedRange<Timestamp>
        /// Those that have consistent points, in their order.
        var usable: [SegmentName]
    }

    package private(set) var segments: [SegmentName] = []
    package private(set) var snapshots: Set<Int> = []
    /// The names of the files that nothing needs any more, oldest first.
    private var obsolete: ArraySlice<String> = []

    /// Files with other names are ignored.
    package init(names: [String]) {
        snapshots = Set(names.compactMap(SegmentName.snapshot))
        let all: [SegmentName] = names.compactMap(SegmentName.init).sorted {
            ($0.numbers.lowerBound, $1.numbers.upperBound) < ($1.numbers.lowerBound, $0.numbers.upperBound)
        }
        for segment in all {
            let isCovered: Bool = segment.numbers.upperBound < nextNumber
            if isCovered { obsolete.append(segment.description) } else { segments.append(segment) }
        }
    }

    package var isEmpty: Bool { segments.isEmpty }
    package var nextNumber: Int { (segments.last?.numbers.upperBound ?? 0) + 1 }

    // MARK: Restoring

    package var windows: [Window] {
        var windows: [Window] = []
        var (runStart, previous, isOpen): (Int, Int, Bool) = (0, -1, false)
        for segment in segments {
            if segment.numbers.lowerBound != previous + 1 { (runStart, isOpen) = (segment.numbers.lowerBound, false) }
            previous = segment.numbers.upperBound
            guard let snapshot = segment.snapshot, snapshot >= runStart, snapshots.contains(snapshot) else {
                isOpen = false
                continue
            }
            guard let times = segment.times else { continue }
            if exchange(&isOpen, with: true), let last = windows.indices.last {
                windows[last].times = windows[last].times.lowerBound...max(windows[last].times.upperBound, times.upperBound)
                windows[last].usable.append(segment)
            } else {
                windows.append(Window(times: times, usable: [segment]))
            }
        }
        return windows
    }

    /// - Returns: the snapshot for that time, all segments that go with it, and those of them that may hold the time's point. Nil if no
    ///   window has the time.
    package func plan(for time: Timestamp) -> (snapshot: Int, segments: [SegmentName], candidates: [SegmentName])? {
        guard let usable = windows.last(where: { $0.times.contains(time) })?.usable,
            let index = usable.lastIndex(where: { $0.times?.lowerBound ?? time <= time }), let snapshot = usable[index].snapshot
        else { return nil }
        let candidates: [SegmentName] = Array(usable[index...].prefix(2))
        let last: Int = candidates.last?.numbers.upperBound ?? 0
        return (snapshot, segments.filter { $0.numbers.upperBound >= snapshot && $0.numbers.upperBound <= last }, candidates)
    }

    // MARK: Writing

    /// It takes the place of the segments that it has joined.
    package mutating func add(_ segment: SegmentName) {
        while let last = segments.last, last.numbers.lowerBound >= segment.numbers.lowerBound {
            obsolete.append(segments.removeLast().description)
        }
        segments.append(segment)
    }

    package mutating func add(snapshot: Int) { snapshots.insert(snapshot) }

    /// Gives up the files that only earlier times need. The latest restorable state always stays, however old it is.
    package mutating func retain(from time: Timestamp) {
        let old: [SegmentName] = windows.flatMap(\.usable).filter { $0.times?.lowerBound ?? time <= time }
        guard let first = old.last?.snapshot else { return }
        obsolete += snapshots.filter { $0 < first }.sorted().map(SegmentName.ofSnapshot)
        obsolete += segments.filter { $0.numbers.upperBound < first }.map(\.description)
        snapshots = snapshots.filter { $0 >= first }
        segments.removeAll { $0.numbers.upperBound < first }
    }

    package var nextObsolete: String? { obsolete.first }

    /// `nextObsolete` has been deleted.
    package mutating func noteDeleted() { obsolete = obsolete.count == 1 ? [] : obsolete.dropFirst() }
}
