import TorcModel
import TorcStore

/// The latest tally of each slot, of those that the log has changed. It is an array by slot, since nearly every write brings one.
final class TallyChanges {
    /// A length of one byte, then the value.
    private static let stride: Int = 64
    private static let bytes: Int = Slot.count * stride

    /// Not from `malloc`: glibc often cannot reuse a freed block for the next aligned one, so each checkpoint would leave a megabyte behind.
    private var memory: UnsafeMutableRawPointer?
    private var slots: SlotSet = SlotSet()

    deinit { if let memory { Pages.unmap(memory, Self.bytes) } }

    /// - Parameter run: the bytes of a `TallyRun`.
    func add(_ run: UnsafeRawBufferPointer) {
        let memory: UnsafeMutableRawPointer = self.memory ?? Pages.map(Self.bytes)
        self.memory = memory
        TallyRun.forEach(in: run) { slot, value in
            let place: UnsafeMutableRawPointer = memory + slot.index * Self.stride
            place.storeBytes(of: UInt8(value.count), as: UInt8.self)
            UnsafeMutableRawBufferPointer(start: place + 1, count: value.count).copyMemory(from: value)
            slots.insert(slot)
        }
    }

    /// Turns them into changes of meta records.
    func move(to meta: RecordChanges) {
        guard let memory else { return }
        for slot in exchange(&slots, with: SlotSet()) {
            let place: UnsafeMutableRawPointer = memory + slot.index * Self.stride
            let value: UnsafeRawBufferPointer = UnsafeRawBufferPointer(start: place + 1, count: Int(place.load(as: UInt8.self)))
            StorageKey.ShortKey(.tally(slot)).withBytes { value.isEmpty ? meta.delete($0) : meta.put($0, value) }
        }
    }
}
