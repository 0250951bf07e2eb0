import TorcModel

/// A borrowed value to store. Its bytes are valid only during the call that receives it.
package struct PlainEntry {
    package let value: UnsafeRawBufferPointer
    package let version: Version
    package let timestamp: Timestamp
    package var expiry: Timestamp?
    package var isCollection = false
    /// The value's owner, if it has a digest. It is unmanaged so that the common case needs no reference counting.
    private let unmanagedLarge: Unmanaged<DigestedValue>?

    package init(value: UnsafeRawBufferPointer, version: Version, timestamp: Timestamp) {
        self.value = value
        self.version = version
        self.timestamp = timestamp
        unmanagedLarge = nil
    }

    package init(large: DigestedValue, version: Version, timestamp: Timestamp) {
        value = large.bytes.withUnsafeBytes { $0 }
        self.version = version
        self.timestamp = timestamp
        unmanagedLarge = Unmanaged.passUnretained(large)
    }

    @inline(__always)
    package var isLarge: Bool { unmanagedLarge != nil }
    package var large: DigestedValue? { unmanagedLarge?.takeUnretainedValue() }
}
