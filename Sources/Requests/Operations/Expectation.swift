import TorcModel

/// What a write wants to find under its key; else it changes nothing. An expired value reads as absent.
package enum Expectation: Equatable, Sendable {
    case any
    case absent
    case present
    case value([UInt8])
    /// The value that this write made.
    case version(Version)
}
