import TorcModel

extension Replica {
    /// Whether all that the shard had up to `version` has belonged to it ever since. Not so where writes were lost with their disks, or
    /// by an operator's word; nor where the bases of the epochs between are not known here any more.
    package func goesOn(from version: Version) -> Bool {
        var end = log.commit
        // All up to the end of an epoch's base came before its first write.
        while end.epoch > version.epoch, let base = bases[end.epoch], base.epoch < end.epoch { end = base }
        return end.epoch == version.epoch && end >= version
    }
}
