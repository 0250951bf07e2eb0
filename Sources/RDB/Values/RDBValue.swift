/// The value of one key, independent of how Redis encoded it.
///
/// A decoded collection is never empty, except for a stream, and no score is NaN. The decoder does not look for duplicate members,
/// fields or names: the code that stores a value finds them at no extra cost.
package enum RDBValue: Equatable, Sendable {
    case string([UInt8])
    case list(RDBStrings)
    case set(RDBStrings)
    /// Fields and values alternate.
    case hash(RDBStrings)
    /// For each field its expiry in Unix milliseconds, or 0 if it has none. At least one field has one.
    case expiringHash(RDBStrings, expiries: [UInt64])
    case sortedSet(members: RDBStrings, scores: [Double])
    case stream(RDBStream)
}
