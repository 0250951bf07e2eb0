/// An end of a tree, list or sorted set.
package enum Side: Sendable {
    case front, back
}
