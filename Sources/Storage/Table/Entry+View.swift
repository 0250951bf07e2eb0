import TorcModel
import TorcStore

// The table and the log take up views.

extension Entry {
    func withView(key: UnsafeRawBufferPointer, _ body: (EntryView) -> Void) {
        withUnsafePointer(to: content) {
            body(EntryView(key: key, sharing: $0, version: version, timestamp: timestamp, expiry: expiry))
        }
    }
}

extension PlainEntry {
    /// - Precondition: it is no large one.
    @inline(__always)
    func view(key: UnsafeRawBufferPointer) -> EntryView {
        EntryView(
            key: key.baseAddress ?? EntryView.nowhere, value: value.baseAddress ?? EntryView.nowhere,
            EntryShape(keyCount: key.count, valueCount: value.count, expires: expiry != nil, isCollection: isCollection),
            version: version, timestamp: timestamp, expiryMilliseconds: expiry?.milliseconds ?? 0)
    }

    /// Nil: it is no large one.
    var largeEntry: Entry? { large.map { Entry(.digested($0), version: version, timestamp: timestamp, expiry: expiry) } }
}
