import Glibc

extension BackupFile {
    /// The source or a node may share the disk, and both refuse writes when it is full.
    private static let reserveBytes: Int = 64 << 20

    /// Why this temporary file must not grow; nil if it may.
    package var lackOfSpace: CLIError? {
        var disk: statvfs = statvfs()
        guard fstatvfs(descriptor, &disk) == 0, disk.f_blocks > 0, disk.f_bavail &* disk.f_frsize < Self.reserveBytes else {
            return nil
        }
        return .refused("\(name) would fill its disk: \(remedyForSpace)")
    }

    package func writeKeepingReserve(_ bytes: [UInt8]) throws(CLIError) {
        if let lackOfSpace { throw lackOfSpace }
        try write(bytes)
    }
}
