import Synchronization

/// How much room there is on the disk of a data folder.
///
/// Data is not all that a node writes: its log, deletes, a stop and a start need room too. What is in the log only takes its
/// place a second time before the log lets go of it, and so does what RocksDB merges. Where no more than that is free the disk
/// is short of room, and takes no more data; shortly before, it is tight: what can be given back is.
///
/// Invariants:
/// - What a node still writes once its disk is short has room: half of the reserve is only for deletes and the node's own work.
/// - The largest merge has room beside the reserve (`RocksDatabase.mergeSpaceBytes`), even after a copy has taken its half. Otherwise
///   a merge would fill the disk, or the deletes that the copy has brought would never free their space.
///
/// A look comes late where processors are few, so what has been written since the last one counts too (`take`).
final class DiskRoom: Sendable {
    private enum State: UInt8, AtomicRepresentable {
        case ample
        case tight
        case short
    }

    /// What is kept free in any case: a sixth of the disk, and no more than this.
    static let reserveMax = 1 << 30

    private static func reserve(ofDisk bytes: UInt64) -> Int { min(Int(clamping: bytes / 6), reserveMax) }

    private let path: String
    private let state = Atomic(State.ample)
    /// How many bytes may come from the last look on, before the disk is short.
    private let left = Atomic(Int.max)
    /// The same before it is nearly full.
    private let leftUntilFull: Atomic<Int> = Atomic(Int.max)

    init(path: String) {
        self.path = path
        look(waiting: 0)
    }

    var isShort: Bool { wasShort || left.load(ordering: .relaxed) <= 0 }
    /// As of the last look.
    private var wasShort: Bool { state.load(ordering: .relaxed) == .short }
    var isNearlyFull: Bool { leftUntilFull.load(ordering: .relaxed) <= 0 }
    var isAmple: Bool { state.load(ordering: .relaxed) == .ample }

    /// So many bytes come to the log.
    func take(_ bytes: Int) {
        left.subtract(bytes, ordering: .relaxed)
        leftUntilFull.subtract(bytes, ordering: .relaxed)
    }

    /// Whether so many bytes are free now.
    func fits(_ bytes: Int) -> Bool { FileSystem.space(path).map { $0.free > bytes } ?? true }

    /// Takes a microsecond, or as long as the disk does not answer.
    /// - Parameter bytes: that take their place a second time before they leave the first.
    func look(waiting bytes: Int) {
        if let space = FileSystem.space(path) { note(free: Int(clamping: space.free), of: space.total, waiting: bytes) }
    }

    func note(free: Int, of total: UInt64, waiting bytes: Int) {
        let reserve: Int = Self.reserve(ofDisk: total)
        let needed: Int = reserve + bytes
        let next: State =
            if free < needed || wasShort && free < needed / 4 * 5 {
                // There is room again when there is a quarter more.
                .short
            } else {
                free < needed / 4 * 5 ? .tight : .ample
            }
        state.store(next, ordering: .relaxed)
        // Each takes its place twice.
        left.store(max(free - needed, 0) / 2 + 1, ordering: .relaxed)
        leftUntilFull.store((free - needed + reserve / 2) / 2, ordering: .relaxed)
    }
}
