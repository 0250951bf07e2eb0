import TorcCluster
import TorcProtocol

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
        EntryView(key: key, value: value, version: version, timestamp: timestamp, expiry: expiry, isCollection: isCollection)
    }

    /// Nil: it is no large one.
    var largeEntry: Entry? { large.map { Entry(.digested($0), version: version, timestamp: timestamp, expiry: expiry) } }
}
