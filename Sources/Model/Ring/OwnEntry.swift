import TorcBase

/// The names of the entries that the ring keeps for itself among the keys of database 0: `RingHistory` and `RingUsers`.
///
/// Earlier releases told them from keys by their length. Keys may now be longer, so these names are reserved instead.
///
/// Invariant: no request of a client reads, writes, lists or counts such an entry. Paths that take keys from the read buffer leave
/// long keys to `Coordinator.submit` and to the commands' `Context`, which both refuse a reserved one.
package enum OwnEntry {
    /// A reserved name starts with this, or with a brace and this. It is on disk: do not change it.
    package static let stem: [UInt8] = Array("history of the ring".utf8) + [UInt8](repeating: 0, count: Limits.formerKeyBytesMax)

    @inline(__always)
    package static func isName(_ name: UnsafeRawBufferPointer) -> Bool {
        name.count > Limits.formerKeyBytesMax && isLongName(name)
    }

    package static func isName(_ name: [UInt8]) -> Bool { name.withUnsafeBytes(isName) }

    @inline(never)
    private static func isLongName(_ name: UnsafeRawBufferPointer) -> Bool {
        name.count <= Limits.formerNameBytesMax && name.dropFirst(name[0] == UInt8(ascii: "{") ? 1 : 0).starts(with: stem)
    }
}
