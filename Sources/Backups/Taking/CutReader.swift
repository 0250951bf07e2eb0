import Glibc
import TorcConsole
import TorcModel
import TorcProtocol
import TorcRequests
import TorcRingAccess

/// Reads the slots of a running ring at one `Cut`, as pieces in slot order (docs/design/backup.md).
///
/// If the nodes lose the cut, all slots begin again at a later one.
package final class CutReader {
    private static let slotsAtOnce: Int = 256
    /// Before each attempt at a cut. They add up to two minutes, in which a change of the ring can end.
    private static let pauseSeconds: [UInt32] = [0, 0, 2, 4, 8, 16, 32, 60]

    private let source: SlotSource
    private let indices: Range<Int>
    /// Each slot's version in an older backup, if only what is newer is wanted.
    private var olderVersions: [Version]?
    private let onPiece: (SlotPiece) throws(CLIError) -> Void
    package private(set) var cut: UInt64 = 0
    private var pace: Pace
    private var progress: ProgressLine = ProgressLine()
    private var bytesRead: UInt64 = 0

    package init(
        of place: RingPlace, slots indices: Range<Int> = 0..<Slot.count, bytesPerSecond: Int,
        onPiece: @escaping (SlotPiece) throws(CLIError) -> Void
    ) {
        (source, pace) = (SlotSource(place.connect()), Pace(bytesPerSecond: bytesPerSecond))
        (self.indices, self.onPiece) = (indices, onPiece)
    }

    /// About the time of the latest cut. After a clock has been set back, the numbers of cuts are ahead of the time.
    package private(set) var time: Timestamp = BackupCommand.now

    /// As `read`, for a backup.
    /// - Returns: `BackupReader.branches`.
    package func read(since older: OlderBackup?, onStart: () -> Void) throws(CLIError) -> [Lineage.Branch?] {
        while true {
            var before: SlotLineages?
            try read { () throws(CLIError) in
                before = try source.lineages()
                olderVersions = before.flatMap { older?.versions(in: $0) }
                onStart()
            }
            let after: SlotLineages = try source.lineages()
            func isRepaired(_ slot: Slot) -> Bool { before?[slot].branches.last.map(after[slot].includes) == false }
            // A slot that was repaired meanwhile continues neither the older backup, nor can the next continue this one.
            if older == nil || !Slot.all.contains(where: isRepaired) {
                return Slot.all.map { isRepaired($0) ? nil : after[$0].branches.last }
            }
            RingConfiguration.warn("the ring's history has changed during the backup; starting over")
        }
    }

    /// - Parameter onStart: is called before the first slot of each attempt.
    package func read(onStart: () throws(CLIError) -> Void) throws(CLIError) {
        defer { progress.end() }
        for (attempt, seconds) in Self.pauseSeconds.enumerated() {
            if attempt > 0 { RingConfiguration.warn("the ring could not keep the backup's point in time; starting over") }
            sleep(seconds)
            (cut, bytesRead) = (try source.openCut(), 0)
            defer { source.close(cut: cut) }
            time = min(Timestamp(milliseconds: cut), BackupCommand.now)
            try onStart()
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
            next += pieces.count
            // The ring reads on while these are processed.
            if pieces.allSatisfy(\.isLast), next < indices.upperBound { source.ask(request(from: next)) }
            for piece in pieces {
                // An empty page stands for a large entry, which the ring sends only if its slot is requested alone.
                let first: SlotPiece? =
                    piece.isLast || piece.end != nil ? piece : try ask(piece.slot, known: olderVersions?[piece.slot.index])
                guard let first, try addSlot(from: first) else { return false }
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
        pace.pass(piece.entries.payloadBytes)
    }

    /// - Returns: false if the cut is lost.
    private func addSlot(from first: SlotPiece) throws(CLIError) -> Bool {
        try add(first)
        guard !first.isLast else { return true }
        let known: Version? = first.kind.isNewer ? olderVersions?[first.slot.index] : nil
        var page: SlotPiece = first
        while !page.isLast {
            guard let next = try ask(page.slot, after: page.end, known: known) else { return false }
            try add(next)
            page = next
            progress.show(Double(page.slot.index) / Double(Slot.count), bytes: bytesRead)
        }
        try add(SlotPiece(slot: page.slot, kind: .changes, isLast: true, version: page.version))
        return true
    }

    private func ask(_ slot: Slot, after: [UInt8]? = nil, known: Version?) throws(CLIError) -> SlotPiece? {
        let known: [Version] = known.map { [$0] } ?? []
        return try source.answer(to: HTTPSlotsRequest(slots: slot.index...slot.index, after: after, known: known, cut: cut))?
            .first
    }
}
