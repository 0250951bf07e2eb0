import CTorcXXHash
import TorcModel

/// The latest writes that changed only a stream's consumer groups or a collection's encoding. They give the key a new version, but
/// must neither abort a WATCH nor invalidate a client's cache. The leader keeps them in memory.
///
/// Invariant: it errs only by forgetting, and a forgotten write counts as a change.
struct QuietWrites {
    /// All writes to the key after `start`, up to and including `end`, were quiet.
    private typealias Span = (hash: UInt64, start: Version, end: Version)

    private static let capacity: UInt64 = 1 << 14

    /// Indexed by hash. A key displaces the one that was there.
    private var spans: [Span] = []

    private static func hash(_ name: UnsafeRawBufferPointer, in slot: Slot) -> UInt64 {
        XXH3_64bits_withSeed(name.baseAddress, name.count, UInt64(slot.index))
    }

    mutating func note(_ name: UnsafeRawBufferPointer, in slot: Slot, from old: Version, to new: Version) {
        if spans.isEmpty { spans = Array(repeating: (0, .zero, .zero), count: Int(Self.capacity)) }
        let hash: UInt64 = Self.hash(name, in: slot)
        let index: Int = Int(hash % Self.capacity)
        spans[index] = (hash, spans[index].hash == hash && spans[index].end == old ? spans[index].start : old, new)
    }

    /// If the key's write of `version` was quiet, the version that the key had before its quiet writes began.
    func lastChange(of name: UnsafeRawBufferPointer, in slot: Slot, before version: Version) -> Version? {
        guard !spans.isEmpty else { return nil }
        let hash: UInt64 = Self.hash(name, in: slot)
        let span: Span = spans[Int(hash % Self.capacity)]
        // A failover may have undone the span, and brought back an earlier epoch's write in its place.
        let isCovered: Bool = span.start < version && version <= span.end && version.epoch == span.end.epoch
        return span.hash == hash && isCovered ? span.start : nil
    }
}
