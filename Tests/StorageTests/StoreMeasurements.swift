import Foundation
import TorcBase
import TorcModel
import TorcStore
import TorcTestShards
import XCTest

@testable import TorcStorage

/// `TORC_STORE=100000` (writes): prints what writes cost the loop thread; `TORC_START=1000` (MiB of log that RocksDB does not
/// have): how long a start takes. Measures, checks nothing.
final class StoreMeasurements: XCTestCase {
    private static func now(_ clock: clockid_t) -> UInt64 {
        var time = timespec()
        clock_gettime(clock, &time)
        return UInt64(time.tv_sec) * 1_000_000_000 + UInt64(time.tv_nsec)
    }

    func test_measure() throws {
        guard let text = getenv("TORC_STORE"), let count = Int(String(cString: text)) else {
            throw XCTSkip("TORC_STORE says how many writes")
        }
        for policy in SyncPolicy.allCases {
            for perTurn in [1, 16, 64] { try measure(count, perTurn, policy) }
        }
    }

    /// As a node does: log entry, table, request id, progress, and what they replace.
    private func measure(_ count: Int, _ perTurn: Int, _ policy: SyncPolicy) throws {
        let folder = try TemporaryFolder()
        let store = try DiskStore(path: folder.path, policy: policy, wake: {})
        let value = entry(1, bytes: 100)
        let wall = Self.now(CLOCK_MONOTONIC)
        let cpu = Self.now(CLOCK_THREAD_CPUTIME_ID)
        var longest: UInt64 = 0
        for number in 0..<count {
            let key = Array("key:\(number % 1_000_000)".utf8)
            let slot = Slot(key: key)
            let log = logEntry(UInt64(number) * 5 + 1, key: key, bytes: 100)
            store.append(log, to: slot.shard)
            store.put(value, key: key, in: slot)
            store.setMeta(.request(slot.shard, log.version), to: [UInt8](repeating: 1, count: 34))
            store.setMeta(.progress(slot.shard), to: [UInt8](repeating: 1, count: 60))
            store.removeLogEntry(log.version, of: slot.shard)
            guard number % perTurn == perTurn - 1 else { continue }
            let begin = Self.now(CLOCK_MONOTONIC)
            _ = store.commit(mustSync: false)
            longest = max(longest, Self.now(CLOCK_MONOTONIC) - begin)
        }
        let last = store.commit(mustSync: false)
        let spent = Self.now(CLOCK_THREAD_CPUTIME_ID) - cpu
        waitUntil("all is durable", seconds: 60) { store.durable == last }
        let passed = Self.now(CLOCK_MONOTONIC) - wall
        print(
            "store: \(policy), \(perTurn) a turn: \(spent / UInt64(count)) ns of the loop thread a write, "
                + "\(UInt64(count) * 1_000_000_000 / passed) writes a second until durable, longest commit \(longest / 1_000) us")
        store.close()
    }

    func test_measureStart() throws {
        guard let text = getenv("TORC_START"), let size = Int(String(cString: text)) else {
            throw XCTSkip("TORC_START says how many MiB")
        }
        let folder = try TemporaryFolder()
        var tuning = DiskTuning()
        (tuning.writeBackSeconds, tuning.writeBackBytes, tuning.behindBytesMax) = (1_000_000, .max, 1 << 40)
        for policy in [SyncPolicy.always, .never] {
            let path = folder.file("\(policy)")
            let store = try DiskStore(path: path, policy: policy, tuning: tuning, wake: {})
            var last: Ticket = 0
            for number in 0..<size << 10 {
                store.put(entry(UInt64(number), bytes: 1_000), key: Array("key:\(number)".utf8), in: slot(number % Slot.count))
                guard number % 16 == 15 else { continue }
                last = store.commit(mustSync: false)
                if policy == .always, number % 1_024 == 1_023 { waitUntil("a sync", seconds: 60) { store.durable == last } }
            }
            waitUntil("all is durable", seconds: 60) { store.durable == last }
            for run in 1...3 {
                let copy = folder.file("\(policy)-\(run)")
                try FileManager.default.createDirectory(atPath: copy, withIntermediateDirectories: false)
                for part in ["db", "log"] {
                    try FileManager.default.copyItem(atPath: "\(path)/\(part)", toPath: "\(copy)/\(part)")
                }
                if run < 3 { sync() }
                let (begin, syncs) = (Self.now(CLOCK_MONOTONIC), FaultyDisk.syncCount)
                let again = try DiskStore(path: copy, policy: policy, tuning: tuning, wake: {})
                print(
                    "start: \(policy), \(size) MiB of log, \(run < 3 ? "synced" : "in the page cache only"): "
                        + "\((Self.now(CLOCK_MONOTONIC) - begin) / 1_000_000) ms, \(FaultyDisk.syncCount - syncs) syncs")
                again.close()
                try FileManager.default.removeItem(atPath: copy)
            }
            store.close()
        }
    }
}
