import TorcBase
import TorcEngine
import TorcModel
import TorcRedis

/// The entry under the key of a collection. It is on disk: do not change it.
///
///     `CollectionHead`
///     8   only with pages: how many page numbers were drawn
///         the fields of its type
///         the roots of its trees, one `Node` behind the other
///
/// It keeps nothing of the entry's bytes, and neither does a `Tree`: copies of both stay valid through every change.
struct Head {
    static var pageBytesOffset: Int { 13 }
    static var drawnOffset: Int { 21 }
    static var pagedBytes: Int { 29 }

    /// It outlives every command.
    private let owner: Unmanaged<Context>
    let entry: DraftEntry
    let fieldBytes: Int

    /// Nil: nothing is there.
    @inline(__always)
    init?(_ kind: CollectionHead.Kind, fieldBytes: Int = 0, at entry: DraftEntry, in context: Context) throws(RedisFault) {
        guard entry.isThere else { return nil }
        guard entry.kind == .collection else { throw .wrongType }
        guard let first = entry.bytes.first else { throw .damaged }
        guard first & 7 == kind.rawValue else { throw .wrongType }
        (owner, self.entry, self.fieldBytes) = (.passUnretained(context), entry, fieldBytes)
        guard rootsOffset <= entry.bytes.count else { throw .damaged }
    }

    /// An empty one with fields of zeros, in the place of whatever is there and of its expiry.
    init(new kind: CollectionHead.Kind, fieldBytes: Int = 0, roots: Int, at entry: DraftEntry, in context: Context) {
        (owner, self.entry, self.fieldBytes) = (.passUnretained(context), entry, fieldBytes)
        if entry.isThere { context.draft.remove(entry) } else { note(.new) }
        let count = 1 + fieldBytes + roots * Node.emptySize
        let start = edit(count: count)
        start.initializeMemory(as: UInt8.self, repeating: 0, count: count)
        CollectionHead(kind).write(to: start)
    }

    @inline(__always) var context: Context { owner.takeUnretainedValue() }

    /// Unlike `context` it counts no reference, which took a tenth of a push.
    @inline(__always)
    func withContext<Result>(_ body: (Context) -> Result) -> Result { owner._withUnsafeGuaranteedRef(body) }

    @inline(__always) func room(_ count: Int) -> UnsafeMutableRawPointer { withContext { $0.room(count) } }

    @inline(__always)
    func spend(_ steps: Int) throws(RedisFault) {
        let fault = withContext { context -> RedisFault? in
            do throws(RedisFault) { try context.spend(steps) } catch { return error }
            return nil
        }
        if let fault { throw fault }
    }

    @inline(__always) var hasPages: Bool { entry.bytes[0] >= 0x80 }
    @inline(__always) var fieldsOffset: Int { hasPages ? Self.pagedBytes : 1 }
    @inline(__always) var rootsOffset: Int { fieldsOffset &+ fieldBytes }

    @inline(__always) func tree(_ number: Int) -> Tree { Tree(head: self, number: number) }

    @inline(__always) var fields: Bytes { entry.bytes.behind(fieldsOffset).cut(to: fieldBytes) }

    /// To be written before the next change.
    func editFields() -> UnsafeMutableRawBufferPointer {
        UnsafeMutableRawBufferPointer(start: edit() + fieldsOffset, count: fieldBytes)
    }

    /// The fields as numbers of 8 bytes.
    subscript(field index: Int) -> UInt64 {
        get { fields.loadUnaligned(fromByteOffset: 8 * index, as: UInt64.self).littleEndian }
        nonmutating set { editFields().storeBytes(of: newValue.littleEndian, toByteOffset: 8 * index, as: UInt64.self) }
    }

    /// `CollectionHead.Encoding`.
    @inline(__always) var isLarge: Bool { entry.bytes[0] & 8 != 0 }
    func setLarge() { edit().storeBytes(of: entry.bytes[0] | 8, as: UInt8.self) }

    @inline(__always)
    func edit(count: Int? = nil) -> UnsafeMutableRawPointer {
        edit(entry, as: .collection, count: count ?? entry.bytes.count)
    }

    /// Makes the key count as changed, for WATCH and client-side caching.
    func touch() { _ = edit() }

    /// Of the head, or of a page.
    @inline(__always) @discardableResult
    func edit(_ entry: DraftEntry, as kind: DraftEntry.Kind, count: Int) -> UnsafeMutableRawPointer {
        withContext { $0.draft.edit(entry, as: kind, count: count).baseAddress.unsafelyUnwrapped }
    }

    /// Makes room for `count` bytes in the place of `old` ones.
    @discardableResult
    func resize(at offset: Int, from old: Int, to count: Int) -> UnsafeMutableRawPointer {
        let before = entry.bytes.count
        let start = edit(count: before + max(0, count - old)) + offset
        (start + count).copyMemory(from: start + old, byteCount: before - offset - old)
        if count < old { _ = edit(count: before + count - old) }
        return start
    }

    @inline(__always)
    func note(_ event: KeyEvent.Kind) { withContext { $0.draft.note(event, of: entry) } }

    /// Whether to write what stays once more, and leave all pages to the background, instead of removing the rest.
    func isCheaperAnew(keeping kept: Int, of count: Int) -> Bool {
        count > 4_096 && kept < count / 8 && pageBytes / count < (4 << 20) / max(kept, 1)
    }

    /// Of a type without fields. Its pages become garbage; expiry and encoding stay.
    func removeAll(roots: Int) {
        let (first, count) = (entry.bytes[0] & 0x7F, 1 + roots * Node.emptySize)
        edit(count: count).initializeMemory(as: UInt8.self, repeating: 0, count: count).pointee = first
    }

    /// The last step of a command that took elements out. Nothing is to be asked of a collection that has none left.
    func didRemove(_ event: KeyEvent.Kind, leaving count: Int) {
        note(event)
        if count == 0 { context.delete(entry) }
    }
}
