/// The version of the RDB format.
struct RDBVersion {
    /// Redis 7.0. It is the oldest version that holds a stream's counters.
    static let written: UInt16 = 10
    /// Redis 7.4. It is the oldest version that holds the expiries of hash fields.
    static let withFieldExpiry: UInt16 = 12
    /// Redis 8.8. It is the oldest version whose readers expect `ListpackForm.compact`.
    static let withCompactListpacks: UInt16 = 14
    /// Redis 5 to 6.2.
    static let beforeCounters: UInt16 = 9
    /// Valkey 9.0; 9.2 writes 81. Earlier releases of Valkey write 11.
    static let valkey: UInt16 = 80

    let isValkey: Bool

    /// Every number below Valkey's first is taken for Redis's. A new encoding gets a new type, so later versions are safe to try.
    init(_ number: UInt16) throws(RDBError) {
        isValkey = number >= Self.valkey
        guard number < 2 * Self.valkey else { throw .unknownVersion(Int(number)) }
    }
}
