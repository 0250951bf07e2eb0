import TorcBase

/// A leader holds each of its entries with whole values, since later writes read them. What it stores and sends is the `logged` form, in
/// which a change may be a `Patch`. So only a member that has received or reloaded an entry sees patches.
extension LogEntry {
    /// The form in which it is stored and sent.
    @inline(__always)
    package var logged: LogEntry { storage.header.patched.map(LogEntry.init) ?? self }

    /// If so, `change`, `forEachChange` and `entry(of:in:)` leave these records out, and `forEachPatch` shows them.
    @inline(__always)
    package var hasPatches: Bool { storage.header.hasPatches }

    /// The length of the values that its patches make.
    package var patchedBytes: Int {
        var bytes: Int = 0
        logged.forEachPatch { bytes += $0.patch(of: version)?.count ?? 0 }
        return bytes
    }

    package func forEachPatch(_ body: (ChangeView) -> Void) {
        guard hasPatches else { return }
        _ = forEachView { change in
            if change.isPatch { body(change) }
            return true
        }
    }

    /// Gives a new entry its logged form.
    /// - Parameter patched: makes the same changes.
    /// - Precondition: nobody else has this entry yet.
    package func log(as patched: LogEntry) { storage.header.patched = patched.storage }

    @inline(never)
    static func writeCompact(_ storage: LogEntryStorage, to writer: inout ByteWriter) {
        storage.withPacked { CompactChanges.write($0, to: &writer) }
    }

    /// Reads the changes and the answer.
    @inline(never)
    static func readCompact(
        from reader: inout ByteReader, version: Version, request: RequestID, timestamp: Timestamp, key: [UInt8]
    ) throws(DecodeError) -> LogEntry {
        guard let length = reader.withRest(CompactChanges.measure) else { throw .invalid("changes") }
        let range: Range<Int> = reader.skip(length)
        let answer: BriefAnswer = try reader.read()
        let entry: LogEntry? = reader.withBytes { bytes in
            LogEntry(
                packing: CompactChanges(bytes: UnsafeRawBufferPointer(rebasing: bytes[range])), version: version,
                request: request, timestamp: timestamp, key: key, answer: answer)
        }
        guard let entry else { throw .invalid("changes") }
        return entry
    }
}

extension ChangeView {
    /// Nil unless it is a patch with a valid header.
    /// - Parameter version: of its log entry.
    package func patch(of version: Version) -> Patch? { isPatch ? value.flatMap { Patch($0, of: version) } : nil }

    /// The record that this patch of `entry` makes of `old`.
    /// - Returns: nil if `old` is not its base, or the result is not the leader's.
    package func patched(_ old: Entry?, by entry: LogEntry) -> Entry? {
        guard let old, let patch = patch(of: entry.version), old.version == patch.base else { return nil }
        // A large value keeps its digest, by which the scrub would still find it corrupt.
        if patch.digest != nil, patch.digest == old.digest, old.value.withUnsafeBytes(patch.keeps) {
            return Entry(old.content, version: entry.version, timestamp: entry.timestamp, expiry: expiry)
        }
        let value: [UInt8]? = old.value.withUnsafeBytes { patch.keeps($0) ? old.value : patch.result(of: $0) }
        return value.flatMap { record(with: $0, by: entry) }
    }

    /// The record that this patch of `entry` makes, if `value` is its result.
    package func record(with value: [UInt8], by entry: LogEntry) -> Entry? {
        guard let patch = patch(of: entry.version), value.withUnsafeBytes(patch.hasResult) else { return nil }
        return Entry(
            isCollection ? .collection(value) : Content(value, digest: patch.digest), version: entry.version,
            timestamp: entry.timestamp, expiry: expiry)
    }
}
