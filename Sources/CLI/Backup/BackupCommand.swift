import Glibc
import TorcModel

/// BACKUP: writes what is in a ring to a file, while the ring goes on.
struct BackupCommand {
    private let question: BackupQuestion
    private let place: RingPlace
    private let older: OlderBackup?

    init(_ question: BackupQuestion, _ place: RingPlace) throws(CLIError) {
        self.question = question
        self.place = place
        if question.since.isEmpty {
            older = nil
        } else {
            guard !BackupFile.isSame(question.since, question.files[0]) else {
                throw .refused("\(question.since) is needed to restore what changed since: name another file")
            }
            older = try OlderBackup(question.since, ring: place.id)
        }
    }

    static func run(_ question: BackupQuestion, _ place: RingPlace) throws(CLIError) -> TransferReport {
        guard let count = question.keptCount else { return try BackupCommand(question, place).run() }
        let folder: BackupFolder = try BackupFolder(question.files[0])
        var question: BackupQuestion = question
        question.files = [folder.newFile]
        let report: TransferReport = try BackupCommand(question, place).run()
        try folder.removeAll(butLatest: count)
        return report
    }

    private func run() throws(CLIError) -> TransferReport {
        let file = try BackupFile.create(question.files[0])
        do throws(CLIError) {
            let configuration: RingConfiguration = try RingConfiguration.fetch(question, from: place)
            if !configuration.users.isEmpty { file.hideFromOthers() }
            let writer = try write(configuration, to: file)
            try file.finish()
            let (entries, bytes) = (writer.keys, writer.sum.bytes)
            let kind = older.map { " written since \($0.name)" } ?? ""
            return TransferReport(
                text:
                    "\(entries) keys\(TransferReport.and(scripts: writer.scripts))\(kind), \(Amount.bytes(bytes)), in \(file.name) (\(Amount.bytes(writer.bytes)))",
                entries: entries, bytes: bytes, fileBytes: writer.bytes, isOnOutput: question.files[0] == "-",
                configurationCounts: (
                    configuration.settings.count { $0.name != Parameter.replicas.text }, configuration.users.count
                ))
        } catch {
            file.discard()
            throw error
        }
    }

    private func write(_ configuration: RingConfiguration, to file: BackupFile) throws(CLIError) -> BackupWriter {
        let head = BackupHead(ring: place.id, time: Self.now, slots: UInt32(Slot.count), older: older?.link)
        var writer = try BackupWriter(head, configuration: configuration) { bytes throws(CLIError) in try file.write(bytes) }
        let reader: CutReader = CutReader(of: place, since: older?.versions, bytesPerSecond: question.bytesPerSecond) {
            piece throws(CLIError) in try writer.add(piece)
        }
        try reader.read { _ in writer.restartCounts() }
        try writer.finish()
        return writer
    }

    static var now: Timestamp {
        var time = timespec()
        clock_gettime(CLOCK_REALTIME, &time)
        return Timestamp(milliseconds: UInt64(time.tv_sec) * 1_000 + UInt64(time.tv_nsec) / 1_000_000)
    }
}
