import TorcModel

extension Replica {
    /// Whether the shard's history still includes everything up to `version`. False if writes were lost with their disks or by a
    /// forced reconfiguration, or if this node no longer knows the bases of the epochs in between.
    package func descends(from version: Version) -> Bool {
        var end = log.commit
        // Everything up to an epoch's base precedes its first write.
        while end.epoch > version.epoch, let base = bases[end.epoch], base.epoch < end.epoch { end = base }
        return end.epoch == version.epoch && end >= version
    }
}
