import Glibc

/// Unbuffered writes to a blocking file descriptor, continued after a short write or a signal.
package enum BlockingWrite {
    /// - Returns: false if a write failed; `errno` then has the reason.
    @discardableResult
    package static func all(_ bytes: [UInt8], to descriptor: Int32) -> Bool {
        var rest: ArraySlice<UInt8> = bytes[...]
        while !rest.isEmpty {
            let count: Int = rest.withUnsafeBytes { write(descriptor, $0.baseAddress, $0.count) }
            if count < 0, errno == EINTR { continue }
            guard count > 0 else { return false }
            rest = rest.dropFirst(count)
        }
        return true
    }

    /// Ignores a failure.
    package static func text(_ text: String, to descriptor: Int32) { all(Array(text.utf8), to: descriptor) }
}
