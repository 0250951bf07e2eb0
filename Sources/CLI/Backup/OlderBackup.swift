import TorcModel

/// The backup that another one is to go on from.
struct OlderBackup {
    let name: String
    let link: BackupLink
    /// Of each slot the version as which it is there, or in those before it.
    let versions: [Version]

    /// Reads it to its end: on one that is torn or damaged nothing can rest.
    /// - Parameter ring: whose backup is to go on from it.
    init(_ path: String, ring: String) throws(CLIError) {
        let file = try BackupFile.read(path, twice: false)
        var reader = try BackupReader(file.name) { count throws(CLIError) in try file.read(count) }
        guard reader.head.ring == ring else {
            throw .refused(
                "\(file.name) is of ring \(reader.head.ring), this one is \(ring): what changed since is not known; make a whole backup"
            )
        }
        let check = try BackupCheck.run(&reader, name: file.name)
        name = file.name
        link = BackupLink(digest: check.digest, time: reader.head.time)
        versions = check.versions
    }
}
