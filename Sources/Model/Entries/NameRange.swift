/// Some entries of a slot.
package enum NameRange: Equatable, Sendable {
    case name([UInt8])
    /// Nil: the keys of database 0.
    case space(Space?)
}
