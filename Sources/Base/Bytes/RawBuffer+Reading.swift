import Glibc

extension UnsafeRawBufferPointer {
    @inlinable package func isSame(as other: UnsafeRawBufferPointer) -> Bool {
        guard count == other.count else { return false }
        guard let left = baseAddress, let right = other.baseAddress else { return true }
        return memcmp(left, right, count) == 0
    }

    /// Bytewise order: negative, zero or positive, as from `memcmp`.
    @inlinable package func compared(to other: UnsafeRawBufferPointer) -> Int {
        guard let left = baseAddress, let right = other.baseAddress else { return count - other.count }
        let order: Int32 = memcmp(left, right, Swift.min(count, other.count))
        return order == 0 ? count - other.count : Int(order)
    }

    @inlinable package func littleEndian<Integer: FixedWidthInteger>(at offset: Int) -> Integer {
        Integer(littleEndian: loadUnaligned(fromByteOffset: offset, as: Integer.self))
    }
}
