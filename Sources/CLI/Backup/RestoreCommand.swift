import TorcProtocol

/// RESTORE: writes what is in a backup to a ring. Nothing is written before all of it is known to be whole.
struct RestoreCommand {
    private let question: BackupQuestion
    private let place: RingPlace
    private let prefix: [UInt8]
    /// Only its keys; nil: those of all.
    private let database: Database?

    init(_ question: BackupQuestion, _ place: RingPlace, only database: Database?) {
        self.database = database
        self.question = question
        self.place = place
        prefix = Array(question.prefix.utf8)
    }

    func run() throws(BackupError) -> TransferReport {
        let chain: BackupChain
        do throws(BackupError) {
            chain = try BackupChain(question.files)
        } catch {
            throw BackupError(message: "\(error.message); nothing was restored", code: error.code)
        }
        let ring = KeyWriter(place.connect())
        if prefix.isEmpty { try checkIsEmpty(ring) }
        do throws(BackupError) {
            return try write(chain, to: ring)
        } catch {
            let emptying = database.map { "empty database \($0.number) with FLUSHDB" } ?? "empty it with FLUSHALL"
            let advice = prefix.isEmpty ? "\(emptying) and restore again" : "restore again"
            throw BackupError(message: "\(error.message); the ring may have a part of the keys: \(advice)", code: error.code)
        }
    }

    private func checkIsEmpty(_ ring: KeyWriter) throws(BackupError) {
        for database in database.map({ [$0] }) ?? [.zero] + Database.others {
            guard let key = try ring.anyKey(in: database) else { continue }
            let example = database == .zero ? key : "\(key) in database \(database.number)"
            throw BackupError(
                message:
                    "the ring has keys already, such as \(example): restore into an empty one, or only some keys, with -prefix",
                code: .keyNotFound)
        }
    }

    /// Scripts always are: any key may need them, and under its SHA-1 none replaces another.
    private func isWanted(_ name: [UInt8], in slot: Slot) -> Bool {
        guard let owner = Database(of: name, in: slot) else { return true }
        return owner == database ?? owner && (prefix.isEmpty || owner.key(of: name).starts(with: prefix))
    }

    private func write(_ chain: BackupChain, to ring: KeyWriter) throws(BackupError) -> TransferReport {
        var pace = Pace(bytesPerSecond: question.bytesPerSecond)
        var progress = ProgressLine()
        defer { progress.end() }
        var sum = BackupSum()
        var scripts: UInt64 = 0
        try chain.forEachEntry { item, slot throws(BackupError) in
            guard isWanted(item.key, in: slot), item.entry.expiry.map({ $0 > BackupCommand.now }) ?? true else { return }
            try ring.add(item, in: slot)
            if Space(of: item.key, in: slot) == .scripts { scripts += 1 }
            sum.add(item)
            pace.pass(item.key.count + item.entry.value.count)
        } progress: {
            progress.show($0, bytes: sum.bytes)
        }
        try ring.finish()
        let keys = sum.entries - scripts
        return TransferReport(
            text: "\(keys) keys\(TransferReport.and(scripts: scripts)), \(Amount.bytes(sum.bytes)), restored", entries: keys,
            bytes: sum.bytes)
    }
}
