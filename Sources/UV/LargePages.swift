import CTorcUV

/// Pages of 2 MiB for the heap of a process that is large. A request of a node with many keys touches a dozen places anywhere in it,
/// and the processor has to find out for each where its page is.
///
/// `malloc` asks for them, where the program was started so. A small process is to have none: what it uses of each is a part, and
/// it takes the whole. Once it is large new memory comes so, and what is there is moved, on another thread: that may take a while.
package struct LargePages {
    private static let pageBytes: UInt = 2 << 20
    private static let processBytesMin = 48 << 20
    /// The size is read again after this many page faults. A timer would be too late for a process that grows fast: all that it has
    /// by then must be copied.
    private static let faultsPerLook: Int = 256

    private var faultsAtLook: Int = 0
    private var isLarge = false
    /// About where the heap begins.
    private let start = torc_heap_end()

    package init() { torc_allow_large_pages(0) }

    /// To be called some twenty times a second.
    /// - Parameter others: addresses beside the heap that are to be moved, too.
    package mutating func look(_ loop: Loop, others: () -> [Range<UInt>] = { [] }) {
        guard !isLarge, case let faults = Process.usage(of: .process).pageFaults, faults >= faultsAtLook + Self.faultsPerLook
        else { return }
        faultsAtLook = faults
        var bytes = 0
        guard uv_resident_set_memory(&bytes) == 0, bytes >= Self.processBytesMin else { return }
        isLarge = true
        torc_allow_large_pages(1)
        let ranges = [start..<max(start, torc_heap_end())] + others()
        Work(loop).run({ ranges.forEach(Self.move) }) { _ in }
    }

    private static func move(_ range: Range<UInt>) {
        let first = (range.lowerBound + pageBytes - 1) & ~(pageBytes - 1)
        let end = range.upperBound & ~(pageBytes - 1)
        if first < end { torc_make_large_pages(first, end - first) }
    }
}
