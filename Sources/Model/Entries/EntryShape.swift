/// The lengths and flags of an `EntryView` in one word: every request copies a view a few times.
///
/// Other modules inline more than the shortest members of a `package` type only where the type itself is `@usableFromInline`.
@usableFromInline
package struct EntryShape {
    @usableFromInline let bits: UInt64

    /// - Precondition: the key has less than 16 MiB, the value less than 4 GiB.
    @inlinable @inline(__always)
    package init(keyCount: Int, valueCount: Int, expires: Bool, hasDigest: Bool = false, isCollection: Bool) {
        let flags: UInt64 = (expires ? 1 : 0) | (hasDigest ? 2 : 0) | (isCollection ? 4 : 0)
        bits = flags | UInt64(truncatingIfNeeded: keyCount) << 8 | UInt64(truncatingIfNeeded: valueCount) << 32
    }

    @inlinable var expires: Bool { bits & 1 != 0 }
    @inlinable var hasDigest: Bool { bits & 2 != 0 }
    @inlinable var isCollection: Bool { bits & 4 != 0 }
    @inlinable var keyCount: Int { Int(truncatingIfNeeded: bits >> 8 & 0xFF_FFFF) }
    @inlinable var valueCount: Int { Int(truncatingIfNeeded: bits >> 32) }
}
