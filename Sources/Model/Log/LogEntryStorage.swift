/// The memory of a log entry: its header, then its key and its `PackedChanges`. It never changes once it is made.
final class LogEntryStorage: ManagedBuffer<LogEntryStorage.Head, UInt8> {
    /// The part of the header without references, which is cheap to pass around.
    struct Stamp {
        let version: Version
        let request: RequestID
        let timestamp: Timestamp
        let answer: BriefAnswer
    }

    struct Head {
        let stamp: Stamp
        /// Nil if the changes are packed.
        var shared: SharedChange?
        /// `LogEntry.logged`, if that differs.
        var patched: LogEntryStorage?
        var keyCount: Int32 = 0
        var packedCount: Int32 = 0
        /// `LogEntry.Change.size`, and that of shared answers.
        var changeSize: Int = 0
        var hasPatches: Bool = false
    }

    /// A change with large values, which the writer, the log and the table share.
    final class SharedChange: Sendable {
        let change: LogEntry.Change

        init(_ change: LogEntry.Change) { self.change = change }
    }

    /// - Parameter pack: writes `packedCount` bytes.
    @inline(__always)
    static func make(
        _ stamp: Stamp, key: UnsafeRawBufferPointer, packedCount: Int, changeSize: Int, pack: (UnsafeMutableRawPointer) -> Void
    ) -> LogEntryStorage {
        let changeSize: Int = changeSize + stamp.answer.sharedBytes
        let new: ManagedBuffer<Head, UInt8> = create(minimumCapacity: key.count + packedCount) { _ in
            Head(stamp: stamp, keyCount: Int32(key.count), packedCount: Int32(packedCount), changeSize: changeSize)
        }
        new.withUnsafeMutablePointerToElements { bytes in
            UnsafeMutableRawBufferPointer(start: bytes, count: key.count).copyMemory(from: key)
            pack(UnsafeMutableRawPointer(bytes + key.count))
        }
        return unsafeDowncast(new, to: LogEntryStorage.self)
    }

    @inline(__always)
    func withKey<R>(_ body: (UnsafeRawBufferPointer) -> R) -> R {
        withUnsafeMutablePointers { head, bytes in body(UnsafeRawBufferPointer(start: bytes, count: Int(head.pointee.keyCount))) }
    }

    /// - Returns: nil if the changes are not packed.
    @inline(__always)
    func withPacked<R>(_ body: (PackedChanges) -> R) -> R? {
        withUnsafeMutablePointers { head, bytes in
            let (keyCount, packedCount): (Int, Int) = (Int(head.pointee.keyCount), Int(head.pointee.packedCount))
            guard packedCount > 0 else { return nil }
            return body(
                PackedChanges(
                    key: UnsafeRawBufferPointer(start: bytes, count: keyCount),
                    bytes: UnsafeRawBufferPointer(start: bytes + keyCount, count: packedCount)))
        }
    }
}
