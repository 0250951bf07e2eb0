import CTorcProcessor
import CTorcXXHash
import Glibc
import TorcBase
import TorcModel
import TorcStore

/// An entry of the table: one block of the `Heap` with everything in it (`EntryForm`) but a large value, which it shares with others.
///
/// Invariants, which make the unsafe code here sound: the block has room for the `bytes` of its form; a shared value's `Content` is
/// there from `init` to `free`, which the one table that holds the entry calls once; nothing in the block points into it, so it may
/// move. Others than that table may use the pointer until the next change of any slot.
struct TableEntry: Equatable {
    /// About what `malloc` takes around a shared value: for the `Content`, the digest and the head of the array.
    private static let sharingBytes = 128

    let base: UnsafeMutableRawPointer

    init(base: UnsafeMutableRawPointer) { self.base = base }

    /// A new one.
    /// - Parameters:
    ///   - form: of `view`.
    ///   - sum: the `EntryHash.sum` of `view`.
    ///   - changed: the batch that brings it.
    init(_ view: EntryView, _ form: EntryForm, sum: UInt64, changed: UInt64, _ heap: inout Heap) {
        base = heap.allocate(form.bytes)
        write(view.key, at: form.keyStart)
        writeAround(view, form, changed)
        keep(sum, form)
        if form.isShared {
            if view.value.count >= LargeValueMemory.valueBytesMin { _ = LargeValueMemory.isSet }
            let content = UnsafeMutablePointer<Content>.allocate(capacity: 1)
            content.initialize(to: view.content)
            base.storeBytes(of: content, toByteOffset: form.valueStart, as: UnsafeMutablePointer<Content>.self)
            heap.owe(view.value.count)
        } else {
            write(view.value, at: form.valueStart)
        }
    }

    /// Whether another entry of the same key can take its block.
    func hasRoom(for new: EntryForm) -> Bool {
        let old = form
        return !old.isShared && !new.isShared && old.keyStart == new.keyStart
            && Heap.rounded(old.bytes) == Heap.rounded(new.bytes)
    }

    /// - Precondition: it has room for it.
    @inline(__always)
    func rewrite(_ view: EntryView, _ new: EntryForm, sum: UInt64, changed: UInt64) {
        writeAround(view, new, changed)
        keep(sum, new)
        write(view.value, at: new.valueStart)
    }

    /// All but key and value.
    @inline(__always)
    private func writeAround(_ view: EntryView, _ form: EntryForm, _ changed: UInt64) {
        form.write(to: base)
        if let expiry = view.expiry { base.storeBytes(of: expiry.milliseconds, toByteOffset: form.expiryStart, as: UInt64.self) }
        guard form.hasBatch else { return }
        base.storeBytes(of: UInt32(truncatingIfNeeded: changed), toByteOffset: form.batchStart, as: UInt32.self)
        base.storeBytes(of: UInt8(truncatingIfNeeded: changed >> 32), toByteOffset: form.batchStart &+ 4, as: UInt8.self)
    }

    @inline(__always)
    private func write(_ bytes: UnsafeRawBufferPointer, at offset: Int) {
        if let start = bytes.baseAddress { (base + offset).copyMemory(from: start, byteCount: bytes.count) }
    }

    /// Has it fetched from memory: of a large one the beginning.
    func prefetch() { for line in 0..<3 { torc_prefetch(base + line * 64) } }

    func prefetchKey() { for part in 0..<2 { torc_prefetch(base + part * 48) } }

    func free(_ heap: inout Heap) {
        if form.isShared { sharedValue.deinitialize(count: 1).deallocate() }
        heap.free(base, bytes: form.bytes)
    }

    @inline(__always)
    var form: EntryForm { EntryForm(at: base) }

    /// - Precondition: it has one.
    private var sharedValue: UnsafeMutablePointer<Content> {
        base.loadUnaligned(fromByteOffset: form.valueStart, as: UnsafeMutablePointer<Content>.self)
    }

    /// The key was removed, and the database may have it yet; there is no `view`.
    @inline(__always)
    var isRemoval: Bool { form.isRemoval }

    private var checksum: UInt32 { base.loadUnaligned(fromByteOffset: EntryForm.checksumStart, as: UInt32.self) }

    /// Its `EntryHash.sum`. A long entry has kept all of it, and a short one is hashed again.
    /// - Precondition: no removal.
    @inline(__always)
    var sum: UInt64 {
        guard form.isLong else { return EntryHash.sum(of: view) }
        return UInt64(base.loadUnaligned(fromByteOffset: EntryForm.hashStart, as: UInt32.self)) << 32 | UInt64(checksum)
    }

    /// Whether `sum` agrees with what the entry has kept of its hash.
    func hasKept(_ sum: UInt64) -> Bool { form.isLong ? sum == self.sum : UInt32(truncatingIfNeeded: sum) == checksum }

    @inline(__always)
    func keep(_ sum: UInt64, _ form: EntryForm) {
        base.storeBytes(of: UInt32(truncatingIfNeeded: sum), toByteOffset: EntryForm.checksumStart, as: UInt32.self)
        if form.isLong { base.storeBytes(of: UInt32(sum >> 32), toByteOffset: EntryForm.hashStart, as: UInt32.self) }
    }

    /// Whether it was looked at since this was last made false.
    var isRecent: Bool {
        get { base.loadUnaligned(as: UInt64.self) & EntryForm.recencyFlag != 0 }
        nonmutating set {
            guard newValue != isRecent else { return }
            base.storeBytes(of: base.loadUnaligned(as: UInt64.self) ^ EntryForm.recencyFlag, as: UInt64.self)
        }
    }

    /// Whether the database has it, where it has all batches up to `stored`. Batches are compared by 40 bits: they are less
    /// than half of that apart for longer than a program is used.
    func isStored(_ stored: UInt64) -> Bool {
        let form = form
        guard form.hasBatch else { return true }
        let low = UInt64(base.loadUnaligned(fromByteOffset: form.batchStart, as: UInt32.self))
        let high = UInt64(base.load(fromByteOffset: form.batchStart + 4, as: UInt8.self))
        return Int64(bitPattern: (stored &- (high << 32 | low)) << 24) >= 0
    }

    @inline(__always)
    var key: UnsafeRawBufferPointer {
        let form = form
        return UnsafeRawBufferPointer(start: base + form.keyStart, count: form.keyCount)
    }

    /// - Precondition: no removal.
    @inline(__always)
    var view: EntryView {
        let form = form
        if _slowPath(form.isShared) { return sharedView }
        return EntryView(
            key: base + form.keyStart, value: base + form.valueStart,
            EntryShape(
                keyCount: form.keyCount, valueCount: form.valueCount, expires: form.expires, isCollection: form.isCollection),
            version: form.version, timestamp: form.timestamp, expiryMilliseconds: expiry(form)?.milliseconds ?? 0)
    }

    @inline(never)
    private var sharedView: EntryView {
        EntryView(key: key, sharing: sharedValue, version: form.version, timestamp: form.timestamp, expiry: expiry)
    }

    var expiry: Timestamp? { expiry(form) }

    @inline(__always)
    private func expiry(_ form: EntryForm) -> Timestamp? {
        form.expires ? Timestamp(milliseconds: base.loadUnaligned(fromByteOffset: form.expiryStart, as: UInt64.self)) : nil
    }

    /// What it takes of memory; a value that others have too counts here.
    func takenBytes(_ heap: borrowing Heap) -> Int {
        heap.taken(by: form.bytes) + (form.isShared ? sharedValue.pointee.bytes.count + Self.sharingBytes : 0)
    }

    /// By words: for keys of usual lengths a call of `memcmp` takes more than the comparison.
    @inline(__always)
    func hasKey(_ other: UnsafeRawBufferPointer) -> Bool {
        let key = key
        guard key.count == other.count else { return false }
        guard (8...24).contains(key.count), let left = key.baseAddress, let right = other.baseAddress else {
            return key.compared(to: other) == 0
        }
        func isSame(at offset: Int) -> Bool {
            (left + offset).loadUnaligned(as: UInt64.self) == (right + offset).loadUnaligned(as: UInt64.self)
        }
        return isSame(at: 0) && isSame(at: key.count - 8) && (key.count <= 16 || isSame(at: 8))
    }

    static func hash(_ key: UnsafeRawBufferPointer, seed: UInt64) -> UInt64 {
        torc_xxh3(key.baseAddress, key.count, seed)
    }
}
