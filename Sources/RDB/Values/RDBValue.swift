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
    case sortedSet(members: RDBStrings, scores: [Double])
    case stream(RDBStream)
}
