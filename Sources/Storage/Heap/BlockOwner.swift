/// Who points to a block of the `Heap`, and has to be told when it moves: the low 16 bits of the block's first word, never 0.
struct BlockOwner {
    private static var entryFlag: UInt64 { 1 << 14 }
    private static var bucketsFlag: UInt64 { 1 << 15 }

    let bits: UInt64

    init(entryOf slot: UInt16) { bits = UInt64(slot) | Self.entryFlag }
    init(bucketsOf slot: UInt16) { bits = UInt64(slot) | Self.bucketsFlag }

    /// Nil: it is a hole.
    init?(of block: UnsafeMutableRawPointer) {
        bits = block.loadUnaligned(as: UInt64.self) & 0xFFFF
        if bits == 0 { return nil }
    }

    var slotIndex: Int { Int(bits & (Self.entryFlag - 1)) }
    var isEntry: Bool { bits & Self.entryFlag != 0 }
}
