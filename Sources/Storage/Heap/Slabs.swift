import Glibc

/// Pieces of memory of one size, which come from the system by the region and go back to it one by one.
///
/// Invariants: a slab of a region is in use, `spare`, `released` or was never taken, and only the first two take memory; a region
/// with released slabs asks for no large pages, since the system would fill its gaps again to make them.
struct Slabs {
    /// Whole pages, whether these have 4, 16 or 64 KiB.
    static var slabBytes: Int { 64 << 10 }
    private static let regionBytes = 32 << 20
    private static let largePageBytes = 2 << 20
    /// Kept for who gives and takes in turns.
    private static let sparesMax = 4

    private struct Region {
        let start: UnsafeMutableRawPointer
        /// So many slabs from its start on were taken at some time.
        var touched = 0
        var released: [UnsafeMutableRawPointer] = []

        var hasRoom: Bool { !released.isEmpty || touched < regionBytes / slabBytes }
        func wantLargePages(_ isWanted: Bool) { madvise(start, regionBytes, isWanted ? MADV_HUGEPAGE : MADV_NOHUGEPAGE) }
    }

    private var regions: [Region] = []
    private var spare: [UnsafeMutableRawPointer] = []

    /// What the system has not got back.
    var bytes: Int { regions.reduce(0) { $0 + $1.touched - $1.released.count } * Self.slabBytes }

    /// The addresses of what is taken, of regions without gaps.
    var ranges: [Range<UInt>] {
        regions.filter(\.released.isEmpty).map {
            UInt(bitPattern: $0.start)..<UInt(bitPattern: $0.start + $0.touched * Self.slabBytes)
        }
    }

    mutating func take() -> UnsafeMutableRawPointer {
        if let slab = spare.popLast() { return slab }
        let index = regions.firstIndex { $0.hasRoom } ?? addRegion()
        if let slab = regions[index].released.popLast() {
            if regions[index].released.isEmpty { regions[index].wantLargePages(true) }
            return slab
        }
        defer { regions[index].touched += 1 }
        return regions[index].start + regions[index].touched * Self.slabBytes
    }

    private mutating func addRegion() -> Int {
        regions.append(Region(start: Pages.map(Self.regionBytes, alignment: Self.largePageBytes)))
        // Not while there is only one: a few entries are not to take a large page.
        if regions.count > 1 { for region in regions.suffix(2) { region.wantLargePages(true) } }
        return regions.count - 1
    }

    mutating func give(_ slab: UnsafeMutableRawPointer) {
        guard spare.count == Self.sparesMax else { return spare.append(slab) }
        guard let index = regions.lastIndex(where: { (0..<Self.regionBytes).contains(slab - $0.start) }) else {
            preconditionFailure("a slab of no region")
        }
        if regions[index].released.isEmpty { regions[index].wantLargePages(false) }
        regions[index].released.append(slab)
        if regions[index].released.count == regions[index].touched {
            Pages.unmap(regions.remove(at: index).start, Self.regionBytes)
        } else {
            madvise(slab, Self.slabBytes, MADV_DONTNEED)
        }
    }

    /// Gives all back, in use or not.
    mutating func free() {
        for region in regions { Pages.unmap(region.start, Self.regionBytes) }
        self = Slabs()
    }
}
