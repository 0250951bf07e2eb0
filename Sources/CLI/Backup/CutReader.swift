import Glibc
import TorcModel
import TorcProtocol

/// Reads the slots of a running ring at one `Cut`, as pieces in slot order (docs/design/backup.md).
///
/// The pages of a large slot are followed by what was written since the first of them. If the nodes no longer have that, the slot
/// begins again. If they lose the cut, all slots begin again at a later one.
final class CutReader {
    private static let slotsAtOnce: Int = 256
    private static let triesMax: Int = 5
    /// Before each attempt at a cut. They add up to two minutes, in which a change of the ring can end.
    private static let pauseSeconds: [UInt32] = [0, 0, 2, 4, 8, 16, 32, 60]
    /// The nodes keep the writes since a page for at least this long (`Supplier.pin`).
    private static let freshFor: Duration = .seconds(2)
    /// Changes are fetched between pages too, since a database may take minutes and no log is that long.
    private static let changesEvery: Duration = .milliseconds(200)

    private let source: SlotSource
    private let indices: Range<Int>
    private let olderVersions: [Version]?
    private let onPiece: (SlotPiece) throws(CLIError) -> Void
    private var cut: UInt64 = 0
    private var pace: Pace
    private var progress: ProgressLine = ProgressLine()
    private var bytesRead: UInt64 = 0

    /// - Parameter olderVersions: each slot's version in an older backup, if only what is newer is wanted.
    init(
        of place: RingPlace, slots indices: Range<Int> = 0..<Slot.count, since olderVersions: [Version]? = nil,
        bytesPerSecond: Int,
        onPiece: @escaping (SlotPiece) throws(CLIError) -> Void
    ) {
        (source, pace) = (SlotSource(place.connect()), Pace(bytesPerSecond: bytesPerSecond))
        (self.indices, self.olderVersions, self.onPiece) = (indices, olderVersions, onPiece)
    }

    /// - Parameter onStart: is called before the first slot of each attempt, with about the time of its cut.
    func read(onStart: (Timestamp) -> Void) throws(CLIError) {
        defer { progress.end() }
        for (attempt, seconds) in Self.pauseSeconds.enumerated() {
            if attempt > 0 { RingConfiguration.warn("the ring could not keep the backup's point in time; starting over") }
            sleep(seconds)
            (cut, bytesRead) = (try source.openCut(), 0)
            defer { source.close(cut: cut) }
            onStart(Timestamp(milliseconds: cut))
            if try addAllSlots() { return }
        }
        throw CLIError(
            message:
                "the ring lost the backup's point in time \(Self.pauseSeconds.count) times: wait until no slots change hands, "
                + "and use a higher -rate, or give the nodes more -memory",
            code: .unavailable)
    }

    /// - Returns: false if the cut is lost.
    private func addAllSlots() throws(CLIError) -> Bool {
        var next: Int = indices.lowerBound
        while next < indices.upperBound {
            guard let pieces = try source.answer(to: request(from: next)) else { return false }
            let came: ContinuousClock.Instant = ContinuousClock.now
            next += pieces.count
            // The ring reads on while these are processed.
            if pieces.allSatisfy(\.isLast), next < indices.upperBound { source.ask(request(from: next)) }
            for piece in pieces {
                if piece.isLast {
                    try add(piece)
                } else {
                    // An empty page stands for a large entry, which the ring sends only if its slot is requested alone.
                    let isFresh: Bool = piece.end != nil && ContinuousClock.now - came < Self.freshFor
                    guard try complete(piece.slot, isFresh ? piece : nil) else { return false }
                }
            }
            progress.show(Double(next) / Double(Slot.count), bytes: bytesRead)
        }
        return true
    }

    private func request(from slot: Int) -> HTTPSlotsRequest {
        let slots: ClosedRange<Int> = slot...min(slot + Self.slotsAtOnce, indices.upperBound) - 1
        return HTTPSlotsRequest(slots: slots, known: olderVersions.map { Array($0[slots]) } ?? [], cut: cut)
    }

    private func add(_ piece: SlotPiece) throws(CLIError) {
        try onPiece(piece)
        bytesRead += UInt64(piece.entries.payloadBytes)
        // Changes are not held up: they would never end.
        if piece.kind != .changes { pace.pass(piece.entries.payloadBytes) }
    }

    /// Gets a slot that has more than one page.
    /// - Parameter page: its first page, if that has been read already.
    /// - Returns: false if the cut is lost.
    private func complete(_ slot: Slot, _ page: SlotPiece?) throws(CLIError) -> Bool {
        var page: SlotPiece? = page
        for _ in 0..<Self.triesMax {
            if page == nil { page = try ask(slot, known: olderVersions?[slot.index]) }
            guard let first = page else { return false }
            page = nil
            try add(first)
            if first.isLast { return true }
            if try addRest(behind: first) { return true }
        }
        throw CLIError(
            message: "slot \(slot) is written to faster than it can be copied; try again at another time, or with a higher -rate",
            code: .unavailable)
    }

    /// - Returns: false if the slot has to be read again.
    private func addRest(behind first: SlotPiece) throws(CLIError) -> Bool {
        let known: Version? = first.kind.isNewer ? olderVersions?[first.slot.index] : nil
        var page: SlotPiece = first
        var told: (version: Version, at: ContinuousClock.Instant) = (first.version, .now)
        while !page.isLast {
            guard let next = try ask(page.slot, after: page.end, known: known) else { return false }
            try add(next)
            page = next
            progress.show(Double(page.slot.index) / Double(Slot.count), bytes: bytesRead)
            guard page.isLast || ContinuousClock.now - told.at >= Self.changesEvery else { continue }
            guard let version = try addChanges(since: told.version, page.slot) else { return false }
            told = (version, .now)
        }
        return true
    }

    /// - Returns: the version that they reach; nil if the nodes no longer have them.
    private func addChanges(
        since version: Version, _ slot: Slot
    ) throws(CLIError) -> Version? {
        var version: Version = version
        while let changes = try ask(slot, since: version) {
            try add(changes)
            if changes.isLast { return changes.version }
            version = changes.version
        }
        return nil
    }

    private func ask(
        _ slot: Slot, after: [UInt8]? = nil, since: Version? = nil, known: Version? = nil
    ) throws(CLIError) -> SlotPiece? {
        let known: [Version] = known.map { [$0] } ?? []
        let request: HTTPSlotsRequest = HTTPSlotsRequest(
            slots: slot.index...slot.index, after: after, since: since, known: known, cut: cut)
        return try source.answer(to: request)?.first
    }
}
