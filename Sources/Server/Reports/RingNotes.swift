import TorcAdmin
import TorcBase
import TorcCluster
import TorcModel
import TorcProtocol
import TorcRequests

/// This node's copy of the `RingNote`s that STATUS and the metrics show. Neither waits for them: a node that does not hold their slot shows
/// what it has last heard.
final class RingNotes {
    /// How far the copies outside the ring are behind it.
    struct Report {
        var backupAge: Duration?
        var archiveAge: Duration?
        /// Nil unless an archive has reported.
        var archiveGaps: UInt64?
        /// Nil unless the ring is a standby that has been given a source.
        var standby: (source: String, lag: Duration?)?
    }

    private static let notes: [RingNote] = [.backup, .archive, .standby]

    private unowned let node: RingNode
    private var values: [RingNote: [UInt8]] = [:]
    private var isAsking: Bool = false

    init(_ node: RingNode) { self.node = node }

    func refresh() {
        guard node.ringID != nil, node.replicator.configuration(of: RingNote.slot) != nil else { return }
        guard !node.service.clearance.mayShow(RingNote.slot) else {
            for note in Self.notes { values[note] = node.replicator.tableEntry(note.name, in: RingNote.slot)?.value }
            return
        }
        guard !exchange(&isAsking, with: true) else { return }
        node.coordinator.ask(.query(.entries(Self.notes.map(\.name))), of: [], in: RingNote.slot, consistency: .one) {
            [weak self] outcome in
            self?.isAsking = false
            guard case .answer(.entries(let entries)) = outcome else { return }
            for (note, entry) in zip(Self.notes, entries) { self?.values[note] = entry?.value }
        }
    }

    func report(at now: Timestamp) -> Report {
        func age(of time: UInt64) -> Duration { .milliseconds(now.milliseconds.less(time)) }
        func numbers(of note: RingNote) -> [UInt64] {
            String(decoding: values[note] ?? [], as: UTF8.self).split(separator: " ").compactMap { UInt64($0) }
        }
        let archive: [UInt64] = numbers(of: .archive)
        var report: Report = Report(backupAge: numbers(of: .backup).first.map(age), archiveAge: archive.first.map(age))
        if !archive.isEmpty { report.archiveGaps = archive.dropFirst().first ?? 0 }
        if node.service.parameters.standby == .yes, let state = values[.standby].flatMap(StandbyState.init),
            state.phase != .promoted
        {
            report.standby = (state.source, state.phase == .copying ? nil : age(of: state.time.milliseconds))
        }
        return report
    }
}

extension RingNotes.Report {
    /// An archive that has not reported for a week has been ended on purpose.
    var warning: String? {
        guard let archiveGaps, archiveGaps > 0, archiveAge ?? .zero < .seconds(7 * 86_400) else { return nil }
        return
            "the archive has \(archiveGaps == 1 ? "a gap" : "\(archiveGaps) gaps"): torc VERIFY lists the times that it can restore"
    }

    func write(to object: inout JSONObject) {
        if let backupAge { object.add("backup_age_s", Int(clamping: backupAge.components.seconds)) }
        if let archiveAge { object.add("archive_age_s", Int(clamping: archiveAge.components.seconds)) }
        if let archiveGaps { object.add("archive_gaps", Int(clamping: archiveGaps)) }
        guard let standby else { return }
        object.add("standby_of", standby.source)
        if let lag = standby.lag { object.add("standby_lag_ms", Int(clamping: lag.wholeMilliseconds)) }
    }

    func measure(_ text: inout MetricsText) {
        func add(_ name: String, _ help: String, _ age: Duration?) {
            guard let age else { return text.add(name, .gauge, help, by: "", []) }
            text.add(name, .gauge, help, seconds: age.wholeMicroseconds)
        }
        add("torc_backup_age_seconds", "The age of the latest complete backup.", backupAge)
        add("torc_archive_age_seconds", "The age of the latest state that the archive can restore.", archiveAge)
        let gapsHelp: String = "The spans of time that the archive cannot restore."
        if let archiveGaps {
            text.add("torc_archive_gaps", .gauge, gapsHelp, archiveGaps)
        } else {
            add("torc_archive_gaps", gapsHelp, nil)
        }
        add("torc_standby_lag_seconds", "The age of the source's state that this standby has.", standby?.lag)
    }
}
