import TorcModel

/// The files of an archive, and the times that they can restore.
///
/// Invariants:
/// - `segments` ascend and do not overlap. A segment is usable if it names a snapshot that is here, and so are all segments since that.
/// - The ring's clock has not jumped within a segment. So the names show each jump.
package struct ArchiveCatalog {
    /// Usable segments without a gap between them, whose times ascend.
    package struct Window: Equatable {
        package var times: ClosedRange<Timestamp>
        /// Those that have consistent points, in their order.
        var usable: [SegmentName]
    }

    /// What a restore reads.
    package struct Plan: Equatable {
        package let snapshot: Int
        /// All that go with the snapshot.
        package let segments: [SegmentName]
        /// Those of them that may hold the time's point.
        package let candidates: [SegmentName]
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

    /// The usable segments that have consistent points, divided at the gaps. The last run is empty if the archive ends in a gap.
    private var runs: [[SegmentName]] {
        var runs: [[SegmentName]] = [[]]
        var (runStart, previous): (Int, Int) = (0, -1)
        for segment in segments {
            let follows: Bool = segment.numbers.lowerBound == previous + 1
            (runStart, previous) = (follows ? runStart : segment.numbers.lowerBound, segment.numbers.upperBound)
            let isUsable: Bool = segment.snapshot.map { $0 >= runStart && snapshots.contains($0) } ?? false
            if !follows || !isUsable, runs.last != [] { runs.append([]) }
            if isUsable, segment.times != nil { runs[runs.count - 1].append(segment) }
        }
        return runs
    }

    /// The spans of time that it lacks after its first restorable state.
    package var gapCount: Int { runs.count - 1 }
    package var restoresPresent: Bool { runs.last != [] }

    /// In the order in which they were written.
    ///
    /// A silence between two segments lies within a window, since the ring took no writes then. But if the clock was ever set back over
    /// those times, the silence may be a jump of the clock, and ends the window.
    package var windows: [Window] {
        let runs: [[SegmentName]] = runs
        let all: [ClosedRange<Timestamp>] = runs.joined().compactMap(\.times)
        let repeated: [ClosedRange<Timestamp>] = zip(all, all.dropFirst()).compactMap { earlier, later in
            ClockStep(from: earlier.upperBound, to: later.lowerBound) == .back ? later.lowerBound...earlier.upperBound : nil
        }
        func continues(_ window: Window, at next: Timestamp) -> Bool {
            switch ClockStep(from: window.times.upperBound, to: next) {
            case .small: true
            case .back: false
            case .ahead: !repeated.contains { $0.overlaps(window.times.upperBound...next) }
            }
        }
        return runs.flatMap { run in
            run.reduce(into: [Window]()) { windows, segment in
                guard let times = segment.times else { return }
                guard let last = windows.indices.last, continues(windows[last], at: times.lowerBound) else {
                    return windows.append(Window(times: times, usable: [segment]))
                }
                windows[last].times = windows[last].times.lowerBound...max(windows[last].times.upperBound, times.upperBound)
                windows[last].usable.append(segment)
            }
        }
    }

    /// One for each window that has the time: several if the ring's clock has shown it more than once.
    package func plans(for time: Timestamp) -> [Plan] {
        windows.filter { $0.times.contains(time) }.compactMap { window in
            guard let index = window.usable.lastIndex(where: { $0.times?.lowerBound ?? time <= time }),
                let snapshot = window.usable[index].snapshot
            else { return nil }
            let candidates: [SegmentName] = Array(window.usable[index...].prefix(2))
            let numbers: ClosedRange<Int> = snapshot...max(snapshot, candidates.last?.numbers.upperBound ?? 0)
            return Plan(
                snapshot: snapshot, segments: segments.filter { numbers.contains($0.numbers.upperBound) }, candidates: candidates)
        }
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

    /// Gives up the files that only times before the last `span` need. Silences and gaps do not count, so a wrong clock deletes nothing.
    package mutating func retain(_ span: Duration) {
        var (left, later, first): (UInt64, Timestamp?, Int?) = (span.wholeMilliseconds, nil, nil)
        for segment in runs.joined().reversed() where first == nil {
            guard let times = segment.times else { continue }
            let end: Timestamp =
                later.flatMap { ClockStep(from: times.upperBound, to: $0) == .small ? $0 : nil } ?? times.upperBound
            (left, later) = (left.less(end.milliseconds.less(times.lowerBound.milliseconds)), times.lowerBound)
            if left == 0 { first = segment.snapshot }
        }
        guard let first else { return }
        obsolete += snapshots.filter { $0 < first }.sorted().map(SegmentName.ofSnapshot)
        obsolete += segments.filter { $0.numbers.upperBound < first }.map(\.description)
        snapshots = snapshots.filter { $0 >= first }
        segments.removeAll { $0.numbers.upperBound < first }
    }

    package var nextObsolete: String? { obsolete.first }

    /// `nextObsolete` has been dealt with.
    package mutating func noteDeleted() { obsolete = obsolete.count == 1 ? [] : obsolete.dropFirst() }
}
