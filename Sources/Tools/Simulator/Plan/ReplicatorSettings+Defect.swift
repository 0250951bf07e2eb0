import TorcDefects
import TorcModel
import TorcReplication

extension ReplicatorSettings {
    /// Whether this build can have defects at all.
    package static var hasDefects: Bool {
        #if DEFECTS
            true
        #else
            false
        #endif
    }

    /// Whether nodes go on with disks that they should not believe.
    var trustsOldDisks: Bool {
        #if DEFECTS
            defect == .trustOldDisks
        #else
            false
        #endif
    }

    mutating func setDefect(_ name: String?) {
        #if DEFECTS
            defect = name.flatMap(Defect.init(rawValue:))
        #endif
    }
}
