import Synchronization
import TorcModel
import TorcStore

/// The records of the `ExpiryIndex`: a small RocksDB database of its own, and the one thread that uses it. Jobs run in order, so a
/// search sees every change that was submitted before it.
///
/// It is scratch data: nothing is synced, the folder is created with the first change, and a stop or a start removes it.
final class ExpiryDatabase: Sendable {
    private typealias Opened = (database: RocksDatabase, tidier: Tidier)

    private let path: String
    private let entries: RocksDatabase
    private let tuning: DiskTuning
    private let wake: @Sendable () -> Void
    /// Only the loop thread calls it.
    nonisolated(unsafe) private let worker: Workers = Workers(count: 1)
    private let opened: Mutex<Opened?> = Mutex(nil)
    private let firstFailure: Mutex<StoreError?> = Mutex(nil)
    private let waiting: Atomic<Int> = Atomic(0)
    /// Bytes of entries that searches may still read before the next tick.
    private let allowance: Atomic<Int>

    /// - Parameter wake: called on the thread when a search has ended.
    init(beside entries: RocksDatabase, tuning: DiskTuning, wake: @escaping @Sendable () -> Void) {
        path = "\(entries.path)/expiries"
        self.entries = entries
        self.tuning = tuning
        self.wake = wake
        allowance = Atomic(tuning.findingBytesMax)
        removeFiles()
    }

    var failure: StoreError? { firstFailure.withLock { $0 } }
    /// Bytes of changes that the thread has not written yet.
    var waitingBytes: Int { waiting.load(ordering: .relaxed) }

    func onTick() { allowance.store(tuning.findingBytesMax, ordering: .relaxed) }

    func submit(_ changes: LogBatch) {
        waiting.add(changes.count, ordering: .relaxed)
        run { [self] () throws(StoreError) in
            defer { waiting.subtract(changes.count, ordering: .relaxed) }
            try write(changes.output.whole)
        }
    }

    func submit(_ search: ExpirySearch) {
        run { [self] () throws(StoreError) in
            tuning.onReadAhead?()
            let result: ExpirySearch.Result = try result(of: search)
            search.result.withLock { $0 = result }
            wake()
        }
    }

    func close() {
        worker.stop()
        guard let (database, tidier) = opened.withLock({ $0.take() }) else { return }
        database.stopTidying()
        tidier.stop()
        database.close()
        removeFiles()
    }

    private func removeFiles() {
        for name in FileSystem.names(in: path) { FileSystem.remove("\(path)/\(name)") }
        FileSystem.removeEmptyFolder(path)
    }

    private func run(_ job: @escaping @Sendable () throws(StoreError) -> Void) {
        let isStarted: Bool = worker.run([
            { [self] in
                guard failure == nil else { return }
                do throws(StoreError) { try job() } catch { firstFailure.withLock { $0 = error } }
            }
        ])
        guard !isStarted else { return }
        firstFailure.withLock { $0 = StoreError("cannot start a thread for \(path); raise the limit on threads") }
    }

    // MARK: On the thread

    private func open() throws(StoreError) -> Opened {
        if let known = opened.withLock({ $0 }) { return known }
        let database: RocksDatabase
        do throws(RocksError) {
            database = try RocksDatabase(path: path, tuning: tuning.rocks.forExpiries)
        } catch {
            throw .cannotWrite(error, in: path)
        }
        let tidier: Tidier = Tidier(tuning.rocks.tidying) { (try? database.tidy(removals: $0)) ?? true }
        tidier.start()
        opened.withLock { $0 = (database, tidier) }
        return (database, tidier)
    }

    private func write(_ changes: [UInt8]) throws(StoreError) {
        let (database, tidier): Opened = try open()
        var removals: Int = 0
        do throws(RocksError) {
            try database.write(logged: false) { batch in
                // The loop has just encoded them.
                try? LogChange.forEach(in: changes, LogFrame.headBytes..<changes.count) { change in
                    switch change {
                    case .put(let family, let key, let value): batch.add(family, key, value)
                    case .delete(let family, let key):
                        batch.add(family, key, nil)
                        removals += 1
                    case .clear(let slot):
                        batch.deleteRange(.data, StorageKey.range(of: slot))
                        removals += tuning.rocks.tidying.removalsMin
                    case .putAll, .apply, .applyEntry, .tallies, .progress: break
                    }
                }
            }
        } catch {
            throw .cannotWrite(error, in: path)
        }
        tidier.note(removals: removals)
    }

    private func result(of search: ExpirySearch) throws(StoreError) -> ExpirySearch.Result {
        var result: ExpirySearch.Result = ExpirySearch.Result()
        for expiry in try firstExpiries(of: search) {
            guard search.times.contains(expiry.at), result.findings.count < search.countMax,
                allowance.load(ordering: .relaxed) > 0
            else {
                result.next = expiry.at
                break
            }
            do throws(RocksError) {
                let record: [UInt8]? = try entries.get(.data, key: StorageKey.data(search.slot, expiry.key))
                allowance.subtract(record?.count ?? 0, ordering: .relaxed)
                result.findings.append((expiry, record))
            } catch {
                throw .cannotRead(error, in: entries.path)
            }
        }
        return result
    }

    /// Those that the search asks for, and the one after them.
    private func firstExpiries(of search: ExpirySearch) throws(StoreError) -> [Expiry] {
        let database: RocksDatabase = try open().database
        let start: [UInt8] = StorageKey.expiry(search.times.lowerBound, of: .init(start: nil, count: 0), in: search.slot)
        var found: [Expiry] = []
        do throws(RocksError) {
            try database.scan(.data, from: start, to: StorageKey.range(of: search.slot).to) { record in
                guard let expiry = StorageKey.expiry(record.rawKey) else { return true }
                found.append(expiry)
                return found.count <= search.countMax && search.times.contains(expiry.at)
            }
        } catch {
            throw .cannotRead(error, in: path)
        }
        return found
    }
}
