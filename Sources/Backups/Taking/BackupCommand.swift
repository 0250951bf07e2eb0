import Glibc
import TorcAdmin
import TorcBackupFiles
import TorcConsole
import TorcModel
import TorcRingAccess

/// BACKUP: writes what is in a ring to a file, while the ring goes on.
package struct BackupCommand {
    private let question: BackupQuestion
    private let place: RingPlace
    private let store: BackupStore
    private let older: OlderBackup?

    private init(_ question: BackupQuestion, _ place: RingPlace, _ store: BackupStore) throws(CLIError) {
        self.store = store
        self.question = question
        self.place = place
        if question.since.isEmpty {
            older = nil
        } else {
            let isSameObject: Bool = question.since == question.files[0] && question.since != "-"
            guard !isSameObject, !BackupFile.isSame(question.since, question.files[0]) else {
                throw .refused("\(question.since) is needed to restore what changed since: name another file")
            }
            older = try OlderBackup(question.since, in: store, ring: place.id)
        }
    }

    package static func run(_ question: BackupQuestion, _ place: RingPlace) throws(CLIError) -> TransferReport {
        let store: BackupStore = try BackupStore(keyFile: question.keyFile)
        guard let count = question.keptCount else { return try BackupCommand(question, place, store).run() }
        let folder: BackupFolder = try BackupFolder(question.files[0], of: place.id, in: store)
        var question: BackupQuestion = question
        question.files = [folder.newFile]
        let report: TransferReport = try BackupCommand(question, place, store).run()
        do throws(CLIError) {
            try folder.removeAll(butLatest: count).forEach(RingConfiguration.warn)
        } catch {
            throw CLIError(
                message: "the backup is in \(folder.newFile), but older ones remain: \(error.message)", code: error.code)
        }
        return report
    }

    private func run() throws(CLIError) -> TransferReport {
        let file: any ByteSink = try store.create(question.files[0], expectedBytes: place.dataBytes())
        do throws(CLIError) {
            let configuration: RingConfiguration = try RingConfiguration.fetch(question, from: place)
            if !configuration.users.isEmpty { (file as? BackupFile)?.hideFromOthers() }
            let copy: RingCopy = RingCopy(of: place, with: configuration, since: older, bytesPerSecond: question.bytesPerSecond)
            let (writer, _, time): (BackupWriter, UInt64, Timestamp) = try copy.write(to: file)
            try file.finish()
            place.report(.backup, asOf: time)
            let (entries, bytes, size): (UInt64, UInt64, UInt64) = (writer.keys, writer.sum.bytes, store.size(for: writer.bytes))
            let kind = older.map { " written since \($0.name)" } ?? ""
            return TransferReport(
                text:
                    "\(Amount.count(Int(clamping: entries), "key"))\(TransferReport.and(scripts: writer.scripts))\(kind), \(Amount.bytes(bytes)), in \(file.name) (\(Amount.bytes(size)))",
                entries: entries, bytes: bytes, fileBytes: size, isOnOutput: question.files[0] == "-",
                configurationCounts: (
                    configuration.settings.count { $0.name != Parameter.replicas.text }, configuration.users.count
                ))
        } catch {
            file.discard()
            throw error
        }
    }

    package static var now: Timestamp {
        var time = timespec()
        clock_gettime(CLOCK_REALTIME, &time)
        return Timestamp(milliseconds: UInt64(time.tv_sec) * 1_000 + UInt64(time.tv_nsec) / 1_000_000)
    }
}
