/// Bytes that are queued for a socket or for the log without a copy.
///
/// Invariant: the bytes neither change nor move while this value lives.
package struct SharedBytes: @unchecked Sendable {
    private enum Storage {
        case array(ArraySlice<UInt8>)
        case object(UnsafeRawBufferPointer, owner: AnyObject)
    }

    private let storage: Storage
    package let count: Int

    package init(_ bytes: ArraySlice<UInt8>) { (storage, count) = (.array(bytes), bytes.count) }

    /// - Parameter owner: holds `bytes`, never changes them, and may be released on any thread.
    package init(_ bytes: UnsafeRawBufferPointer, in owner: AnyObject) {
        (storage, count) = (.object(bytes, owner: owner), bytes.count)
    }

    package func withUnsafeBytes<Result>(_ body: (UnsafeRawBufferPointer) -> Result) -> Result {
        switch storage {
        case .array(let bytes): bytes.withUnsafeBytes(body)
        case .object(let bytes, let owner): withExtendedLifetime(owner) { body(bytes) }
        }
    }
}
