import TorcModel

extension ChannelRouter {
    @inline(__always)
    func has(_ defect: Defect) -> Bool {
        #if DEFECTS
            self.defect == defect
        #else
            false
        #endif
    }
}

extension ReplicatorSettings {
    /// Whether this build and these settings have that defect.
    @inline(__always)
    func has(_ defect: Defect) -> Bool {
        #if DEFECTS
            self.defect == defect
        #else
            false
        #endif
    }
}

extension Replicator {
    @inline(__always)
    func has(_ defect: Defect) -> Bool { settings.has(defect) }

    /// What a restart does wrong.
    @inline(__always)
    func restoreDefectively(_ replica: Replica, _ configuration: Configuration) {
        if has(.forgetPromises) { replica.forgetSuccession() }
        if has(.goOnInTheEpoch), configuration.primary == me {
            replica.mustReopen = false
            lead(replica, configuration)
        }
    }
}
