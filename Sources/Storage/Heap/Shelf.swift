/// The blocks of one size: a row that runs through slabs, and grows and shrinks at its end only.
///
/// Invariants: all slabs but the last are full, and that has a block at least; each block of the row has a `BlockOwner` or is in the
/// list of holes.
struct Shelf {
    /// A free block. It has the address of the hole before it, above the 16 bits of an owner, and that of the next.
    private struct Hole {
        let block: UnsafeMutableRawPointer

        var previous: Hole? {
            get { Hole(address: block.loadUnaligned(as: UInt.self) >> 16) }
            nonmutating set { block.storeBytes(of: UInt(bitPattern: newValue?.block) << 16, as: UInt.self) }
        }

        var next: Hole? {
            get { Hole(address: block.loadUnaligned(fromByteOffset: 8, as: UInt.self)) }
            nonmutating set { block.storeBytes(of: UInt(bitPattern: newValue?.block), toByteOffset: 8, as: UInt.self) }
        }

        init(_ block: UnsafeMutableRawPointer) { self.block = block }

        init?(address: UInt) {
            guard let block = UnsafeMutableRawPointer(bitPattern: address) else { return nil }
            self.block = block
        }
    }

    let blockBytes: Int
    /// With its share of what is left over in a slab.
    let takenBytes: Int
    private let blocksPerSlab: Int
    private var row: [UnsafeMutableRawPointer] = []
    /// Blocks in the last slab; without one as of a full one.
    private var lastCount: Int
    private var firstHole: Hole?

    init(blockBytes: Int) {
        self.blockBytes = blockBytes
        blocksPerSlab = Slabs.slabBytes / blockBytes
        takenBytes = Slabs.slabBytes / blocksPerSlab
        lastCount = blocksPerSlab
    }

    var hasHoles: Bool { firstHole != nil }
    private var last: UnsafeMutableRawPointer { row[row.count - 1] + (lastCount - 1) * blockBytes }

    mutating func append(_ slabs: inout Slabs) -> UnsafeMutableRawPointer {
        if lastCount == blocksPerSlab {
            row.append(slabs.take())
            lastCount = 0
        }
        lastCount += 1
        return last
    }

    mutating func takeHole() -> UnsafeMutableRawPointer? {
        guard let hole = firstHole else { return nil }
        unlink(hole)
        return hole.block
    }

    mutating func free(_ block: UnsafeMutableRawPointer) {
        precondition(BlockOwner(of: block) != nil, "a block is freed twice")
        let hole = Hole(block)
        hole.previous = nil
        hole.next = firstHole
        firstHole?.previous = hole
        firstHole = hole
    }

    /// Makes the row shorter by a hole, which it must have: the last block is one, or goes into one.
    mutating func closeHole(_ slabs: inout Slabs, onMove: (Heap.Move) -> Void) {
        let last = last
        if let owner = BlockOwner(of: last) {
            guard let hole = takeHole() else { preconditionFailure("no hole") }
            hole.copyMemory(from: last, byteCount: blockBytes)
            onMove(Heap.Move(owner: owner, from: last, to: hole))
        } else {
            unlink(Hole(last))
        }
        #if DEBUG
            // Who still points here is to be found out by tests.
            last.initializeMemory(as: UInt8.self, repeating: 0, count: blockBytes)
        #endif
        lastCount -= 1
        guard lastCount == 0 else { return }
        slabs.give(row.removeLast())
        lastCount = blocksPerSlab
    }

    private mutating func unlink(_ hole: Hole) {
        let (previous, next) = (hole.previous, hole.next)
        next?.previous = previous
        if let previous { previous.next = next } else { firstHole = next }
    }
}
