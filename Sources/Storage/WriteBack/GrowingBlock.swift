import Glibc

/// One piece of memory that can grow, straight from the system. `malloc` would keep the tens of megabytes of each checkpoint, and often
/// place the next one elsewhere. Only the pages that were written take memory, so it reserves far more than is asked for.
struct GrowingBlock: ~Copyable {
    private static let smallBytes: Int = 1 << 20
    private static let largeBytesMin: Int = 128 << 20
    private static let largePageBytes: Int = 2 << 20

    private(set) var start: UnsafeMutableRawPointer?
    private(set) var capacity: Int = 0

    deinit { if let start { Pages.unmap(start, capacity) } }

    /// - Parameter kept: how many of its bytes are in use.
    @inline(never)
    mutating func grow(to needed: Int, keeping kept: Int) {
        let isSmall: Bool = needed <= Self.smallBytes
        let bytes: Int = isSmall ? Self.smallBytes : max(Self.largeBytesMin, (needed + needed / 2) & -Self.largePageBytes)
        let new: UnsafeMutableRawPointer = Pages.map(bytes, alignment: Self.largePageBytes)
        if !isSmall { madvise(new, bytes, MADV_HUGEPAGE) }
        if let start {
            new.copyMemory(from: start, byteCount: kept)
            Pages.unmap(start, capacity)
        }
        (start, capacity) = (new, bytes)
    }
}
