/// Refusals that a node acts on. On the wire a refusal is its text, for a person to read,
/// so these words are part of the protocol.
package enum KnownRefusal: String, CaseIterable {
    /// Who has dialled itself.
    case itself = "this is the node itself"
    case alreadyConnected = "already connected"
    /// By who asks first which of two processes is to go.
    case disputed = "another process with the same data folder is there"
    case olderCopy = "is an older copy of the one that the ring knows"

    package init?(_ reason: String) {
        guard let known = Self.allCases.first(where: { reason.contains($0.rawValue) }) else { return nil }
        self = known
    }
}
