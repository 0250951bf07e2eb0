import TorcModel

/// Reads ahead of those who go through a slot chunk by chunk, so that the loop finds RocksDB's files in the system's memory.
/// Nothing that is read here is kept, so nothing can be stale.
///
/// Invariant: of a slot at most one stretch is being read, the last. The loop thread's.
final class Stretches {
    /// Two for each walk through it: the one that it is in, and the next.
    private static let perSlotMax = 16
    /// After so long the system may have used the memory for something else.
    private static let ticksKept = 200

    private let database: RocksDatabase
    private let tuning: DiskTuning
    private let wake: @Sendable () -> Void
    /// Not those of `LookUps`, for which clients wait.
    private let workers = Workers(count: 1)
    private var bySlot: [Slot: [Stretch]] = [:]
    private var tick = 0

    /// - Parameter wake: called on another thread when a stretch has been read.
    init(_ database: RocksDatabase, tuning: DiskTuning, wake: @escaping @Sendable () -> Void) {
        self.database = database
        self.tuning = tuning
        self.wake = wake
    }

    /// - Returns: false: the chunk behind `key` is worth waiting for.
    func prepare(_ slot: Slot, after key: [UInt8]) -> Bool {
        let known = bySlot[slot] ?? []
        let isReading = known.last?.end == .unknown
        guard let present = known.last(where: { $0.covers(key) }) else { return !isReading && !begin(slot, after: key) }
        // The thread may have finished `present` since `isReading` was read.
        if known.last?.end != .unknown, case .key(let end) = present.end, !known.contains(where: { $0.covers(end) }) {
            _ = begin(slot, after: end)
        }
        return true
    }

    private func begin(_ slot: Slot, after key: [UInt8]) -> Bool {
        let stretch = Stretch(after: key, tick: tick)
        let job: Workers.Job = { [database, tuning, wake] in
            tuning.onReadAhead?()
            stretch.read(bytes: tuning.stretchBytes, of: slot, in: database)
            wake()
        }
        guard workers.run([job]) else { return false }
        bySlot[slot] = (bySlot[slot] ?? []).suffix(Self.perSlotMax - 1) + [stretch]
        return true
    }

    func onTick() {
        tick += 1
        guard tick.isMultiple(of: Self.ticksKept) else { return }
        bySlot = bySlot.mapValues { $0.filter { $0.end == .unknown || tick - $0.tick < Self.ticksKept } }.filter { !$1.isEmpty }
    }

    func stop() { workers.stop() }
}
