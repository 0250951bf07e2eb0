import TorcModel

/// The slots whose tallies have changed in this turn, each once. Every applied write adds one, so it uses no array.
final class ChangedSlots {
    private let slots: UnsafeMutableBufferPointer<Slot> = .allocate(capacity: Slot.count)
    /// By slot.
    private let isListed: UnsafeMutableBufferPointer<Bool> = .allocate(capacity: Slot.count)
    private var count: Int = 0

    init() { isListed.initialize(repeating: false) }

    deinit {
        slots.deallocate()
        isListed.deallocate()
    }

    var isEmpty: Bool { count == 0 }

    @inline(__always)
    func insert(_ slot: Slot) {
        guard !isListed[slot.index] else { return }
        isListed[slot.index] = true
        slots.initializeElement(at: count, to: slot)
        count += 1
    }

    @inline(__always)
    func removeAll(_ each: (Slot) -> Void) {
        for slot in slots[..<count] {
            isListed[slot.index] = false
            each(slot)
        }
        count = 0
    }
}
