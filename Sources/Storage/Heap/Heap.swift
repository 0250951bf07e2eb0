/// The memory of a table: blocks without a head of their own, each size on a `Shelf`. What is freed is a hole for the next block of
/// its size. Beyond some slack holes are closed with the last blocks of their shelves, so that whole slabs go back to the system,
/// whichever blocks were freed. One move closes one hole: nothing is searched, and no more is moved than was freed.
///
/// Blocks beyond `shelvedBytesMax` are `malloc`'s, and never move.
///
/// Invariants: who gets a block writes its `BlockOwner` before the next call here, and frees it with a size of the same `rounded`;
/// blocks move only in `payDebt` and `compact`. One thread's.
struct Heap: ~Copyable {
    /// Both places have the block's bytes while this is told.
    struct Move {
        let owner: BlockOwner
        let from: UnsafeMutableRawPointer
        let to: UnsafeMutableRawPointer
    }

    /// What a hole needs.
    static var blockBytesMin: Int { 16 }
    static var shelvedBytesMax: Int { 4_096 }
    /// More than a block of each size: a page that grows passes them all.
    static let usualSlackBytes = 192 << 10
    /// Of one `compact`. A hole counts 1, and as much for every 256 bytes, which the system has to take back.
    private static let effortMax = 3_072
    private static let effortOfMove = 7

    private let shelves: UnsafeMutableBufferPointer<Shelf>
    private let slackBytes: Int
    private(set) var slabs = Slabs()
    private(set) var holeBytes = 0
    /// What was freed, or taken anew, while holes took more than twice the slack.
    private var debtBytes = 0
    /// The shelf whose holes are closed next.
    private var hand = 0

    /// - Parameter slackBytes: holes that are left alone.
    init(slackBytes: Int = usualSlackBytes) {
        self.slackBytes = slackBytes
        let sizes = sequence(first: Self.blockBytesMin) { $0 < Self.shelvedBytesMax ? Self.rounded($0 + 1) : nil }
        shelves = .allocate(capacity: Self.shelf(for: Self.shelvedBytesMax) + 1)
        _ = shelves.initialize(from: sizes.map(Shelf.init))
    }

    deinit {
        var slabs = slabs
        slabs.free()
        shelves.deinitialize().deallocate()
    }

    // MARK: Sizes

    /// The room in a block that was asked for with so many bytes.
    @inline(__always)
    static func rounded(_ bytes: Int) -> Int {
        let step = bytes <= 256 ? 4 : bytes <= 1_024 ? 16 : bytes <= 2_048 ? 32 : 64
        return (bytes &+ step &- 1) & (0 &- step)
    }

    /// How many sizes are too small for it.
    @inline(__always)
    private static func shelf(for bytes: Int) -> Int {
        precondition(bytes >= blockBytesMin)
        let last = bytes - 1
        return last < 256 ? last / 4 - 3 : last < 1_024 ? last / 16 + 45 : last < 2_048 ? last / 32 + 77 : last / 64 + 109
    }

    /// What such a block takes of memory.
    func taken(by bytes: Int) -> Int {
        bytes <= Self.shelvedBytesMax ? shelves[Self.shelf(for: bytes)].takenBytes : Self.rounded(bytes) + 16
    }

    // MARK: Blocks

    /// At a multiple of 8 where `bytes` is one.
    mutating func allocate(_ bytes: Int) -> UnsafeMutableRawPointer {
        guard bytes <= Self.shelvedBytesMax else {
            owe(bytes)
            return .allocate(byteCount: Self.rounded(bytes), alignment: 8)
        }
        let index = Self.shelf(for: bytes)
        if let block = shelves[index].takeHole() {
            holeBytes -= shelves[index].blockBytes
            return block
        }
        owe(shelves[index].blockBytes)
        return shelves[index].append(&slabs)
    }

    mutating func free(_ block: UnsafeMutableRawPointer, bytes: Int) {
        guard bytes <= Self.shelvedBytesMax else { return block.deallocate() }
        let index = Self.shelf(for: bytes)
        shelves[index].free(block)
        holeBytes += shelves[index].blockBytes
        owe(shelves[index].blockBytes)
    }

    // MARK: Closing holes

    var hasDebt: Bool { debtBytes > 0 }

    /// So much memory was taken or freed, here or elsewhere. Of much at once the most is left to `compact`.
    mutating func owe(_ bytes: Int) {
        if holeBytes > 2 &* slackBytes { debtBytes = min(debtBytes + bytes, max(debtBytes, bytes, 2 * Self.shelvedBytesMax)) }
    }

    /// For the end of a change: closes as much as that has freed and taken, so that holes do not pile up however fast changes come.
    mutating func payDebt(onMove: (Move) -> Void) {
        closeHoles(downTo: max(holeBytes - debtBytes, slackBytes), onMove)
        debtBytes = 0
    }

    /// For every tick.
    mutating func compact(onMove: (Move) -> Void) { closeHoles(downTo: slackBytes, onMove) }

    var isCompact: Bool { holeBytes <= slackBytes }

    private mutating func closeHoles(downTo bytes: Int, _ onMove: (Move) -> Void) {
        var effort = 0
        while holeBytes > bytes, effort < Self.effortMax {
            while !shelves[hand].hasHoles { hand = hand + 1 == shelves.count ? 0 : hand + 1 }
            shelves[hand].closeHole(&slabs) {
                effort += Self.effortOfMove
                onMove($0)
            }
            holeBytes -= shelves[hand].blockBytes
            effort += 1 + shelves[hand].blockBytes / 256
        }
    }
}
