import TorcModel
import TorcWire

/// What a node knows of the disk of another one.
///
/// In its memory alone: after a restart it knows nothing. So nodes that are all put back to an earlier state, each to that of its
/// own moment, find nothing old in each other and go on from there.
struct PeerDisk {
    let member: Member
    /// The start that speaks on the open link, where it has said so.
    var life: UInt64?
    /// How far the disk is, by the word of its node.
    var testimony: Testimony?
    /// Whether that node has said that it knows of no later state of the disk here.
    var hasConfirmed = false
    /// What it was told last of the disk here.
    var told: Testimony?

    init(_ member: Member) { self.member = member }
}
