import TorcModel

/// Small facts that the ring stores about itself, each under a reserved name (`OwnEntry`) in the slot of its history.
///
/// The names are on disk: do not change them.
package enum RingNote: String, Sendable {
    /// The time of the latest backup, and of the archive's latest restorable state, in decimal milliseconds. If the archive has gaps, a
    /// space and their number follow.
    case backup, archive
    /// A `StandbyState`, and the batch that belongs to it.
    case standby, batch
    /// The latest flushes and swaps of databases.
    case flushes
    /// The secret that the ring made when it got a password. A later change of the secret leaves it as it is.
    case secret

    package static var slot: Slot { RingHistory.slot }

    package var name: [UInt8] { Array("{".utf8) + RingHistory.name + Array("}\(rawValue)".utf8) }
}
