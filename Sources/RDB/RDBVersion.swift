/// The version of the RDB format.
struct RDBVersion {
    /// Redis 7.0. It is the oldest version that holds a stream's counters.
    static let written: UInt16 = 10
    /// Redis 7.4. It is the oldest version that holds the expiries of hash fields.
    static let withFieldExpiry: UInt16 = 12
    /// Valkey 9. Earlier releases of Valkey write 11.
    static let valkey: UInt16 = 80

    let isValkey: Bool

    /// Every number below Valkey's is taken for Redis's. A new encoding gets a new type, so later versions are safe to try.
    init(_ number: UInt16) throws(RDBError) {
        isValkey = number == Self.valkey
        guard number <= Self.valkey else { throw .unknownVersion(Int(number)) }
    }
}
