import TorcBase
import TorcModel

/// The changes of a `Draft`, each as a `Patch` where that takes at most half of the value. They lie in the draft's memory.
///
/// Only keys and pages are patched. Members read the ring's internal records straight from log entries.
struct DraftPatches: ChangeViews {
    /// Lets the simulator patch short values.
    private static let bufferBytesMin: Int = 128
    private static let bufferBytesMax: Int = Limits.largeValueBytes - 1

    private let views: UnsafeMutableBufferPointer<ChangeView>

    /// - Parameter whole: the draft's entry with whole values, which has the digests of the large ones.
    /// - Returns: nil if no change is worth a patch.
    init?(_ draft: Draft, whole: LogEntry) {
        var count: Int = 0
        draft.forEachChanged { _ in count += 1 }
        guard count <= Limits.batchWritesMax else { return nil }
        let views: UnsafeMutableBufferPointer<ChangeView> = draft.scratch(count * MemoryLayout<ChangeView>.stride)
            .bindMemory(to: ChangeView.self)
        var (index, hasPatches): (Int, Bool) = (0, false)
        draft.forEachChanged { entry in
            var view: ChangeView = draft.view(of: entry)
            if let patch = Self.patch(for: entry, in: draft, whole) {
                (view.value, view.isPatch, hasPatches) = (patch, true, true)
            }
            views.initializeElement(at: index, to: view)
            index += 1
        }
        guard hasPatches else { return nil }
        self.views = views
    }

    func forEachView(_ body: (ChangeView) -> Void) { views.forEach(body) }

    private static func patch(for entry: DraftEntry, in draft: Draft, _ whole: LogEntry) -> UnsafeRawBufferPointer? {
        let (base, version): (UnsafeRawBufferPointer, Version) = (entry.cell.pointee.base, entry.cell.pointee.version)
        guard entry.isThere, !base.isEmpty, draft.isLongEnoughToPatch(entry), version != .zero, version < draft.version,
            entry.database != nil || Space(of: entry.name, in: entry.slot) == .pages
        else { return nil }
        let isLarge: Bool = entry.bytes.count >= Limits.largeValueBytes
        return PatchWriter.write(
            entry.bytes, digest: isLarge ? whole.entry(of: entry.name, in: entry.slot)?.digest : nil, over: base,
            distance: draft.version.rawValue - version.rawValue,
            to: draft.scratch(min(max(entry.bytes.count / 2, bufferBytesMin), bufferBytesMax)))
    }
}

extension Draft {
    /// A head with pages may be shorter than other records, since its pages are patched in any case.
    @inline(__always)
    func isLongEnoughToPatch(_ entry: DraftEntry) -> Bool {
        entry.bytes.count >= (entry.cell.pointee.pagesBefore == nil ? patchBytesMin : patchBytesMin / 4)
    }

    /// Copies the stored value before it is edited in place.
    @inline(never)
    func keepBase(of entry: DraftEntry) {
        let copy: UnsafeMutableRawBufferPointer = scratch(entry.cell.pointee.base.count)
        copy.copyMemory(from: entry.cell.pointee.base)
        entry.cell.pointee.base = UnsafeRawBufferPointer(copy)
    }
}
