import TorcBase
import TorcModel
import TorcStore

/// Keys that are not in the table and will be needed soon: threads ask the database for them, many at a time.
///
/// Invariant: a round stays here until its findings are in the table, and so long nothing leaves the table that the round may
/// not have seen (`stored`). So a finding is stale only where the table has something under its key. The loop thread's.
final class LookUps {
    /// A disk answers several times as many reads where it has several at once.
    static let threads: Int = 8
    private static let namesPerRound = 32
    /// Twice the writes that a slot may have under way. Beyond, the loop reads by itself, and so takes no more meanwhile.
    private static let namesMax: Int = 16_384

    private let database: RocksDatabase
    private let onRead: (@Sendable () -> Void)?
    private let wake: @Sendable () -> Void
    private let workers: Workers
    private let allowance: LookUpRound.Allowance
    private let stopsWhenFull: Bool
    private var gathered: [LookUpRound.Name] = []
    private(set) var rounds: [LookUpRound] = []
    /// Of all names so far.
    private(set) var count: UInt64 = 0
    /// Names that are gathered, or in a round that is not finished.
    private(set) var waitingCount: Int = 0
    private(set) var finishedRounds: UInt64 = 0

    /// - Parameters:
    ///   - stopsWhenFull: true if keys without a finding will be asked for again. Otherwise they are read all the same, so that the
    ///     loop finds them in the page cache.
    ///   - wake: called on another thread when a round is over.
    init(
        _ database: RocksDatabase, on workers: Workers, tuning: DiskTuning, stopsWhenFull: Bool,
        wake: @escaping @Sendable () -> Void
    ) {
        self.stopsWhenFull = stopsWhenFull
        self.database = database
        self.workers = workers
        self.wake = wake
        onRead = tuning.onReadAhead
        allowance = LookUpRound.Allowance(bytes: tuning.findingBytesMax)
    }

    /// The first batch that waits for a round.
    var awaited: Ticket? { rounds.first { !$0.isOver }?.ticket }
    /// The last batch that all rounds have seen.
    var stored: UInt64? { rounds.first?.stored }

    func isUnderWay(where matches: (Slot) -> Bool) -> Bool {
        rounds.contains { !$0.isOver && $0.names.contains { matches($0.slot) } }
    }

    /// - Returns: whether there are enough to `begin`.
    func gather(_ key: [UInt8], in slot: Slot) -> Bool {
        guard waitingCount < Self.namesMax else { return false }
        gathered.append((slot, key))
        waitingCount += 1
        return gathered.count >= Self.namesPerRound
    }

    /// Hands what was gathered to the threads.
    /// - Returns: what `finishedRounds` will be when the round is finished; nil if none was begun.
    @discardableResult
    func begin(ticket: Ticket, stored: UInt64) -> UInt64? {
        guard !gathered.isEmpty else { return nil }
        let round = LookUpRound(gathered, ticket: ticket, stored: stored, allowance: allowance, stopsWhenFull: stopsWhenFull)
        gathered = []
        let jobs = round.names.map { name -> Workers.Job in
            { [database, onRead, wake] in
                if round.lookUp(name, in: database, onRead: onRead) { wake() }
            }
        }
        guard workers.run(jobs) else {
            waitingCount -= jobs.count
            return nil
        }
        rounds.append(round)
        count += UInt64(jobs.count)
        return finishedRounds + UInt64(rounds.count)
    }

    /// Shows `take` the findings of the first rounds, as far as they are over.
    func finish(_ take: (LookUpRound.Finding) -> Void) {
        var done: Int = 0
        while done < rounds.count, case let round = rounds[done], round.isOver {
            round.takeFindings().forEach(take)
            waitingCount -= round.names.count
            done += 1
        }
        guard done > 0 else { return }
        rounds.removeFirst(done)
        finishedRounds += UInt64(done)
    }

    /// After the threads have ended.
    func removeAll() { rounds = [] }
}
