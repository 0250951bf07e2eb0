import TorcBackupFiles
import TorcConsole
import TorcModel
import TorcRequests

/// The backup that another one is to go on from.
package struct OlderBackup {
    package let name: String
    let link: BackupLink
    /// Of each slot the version as which it is there, or in those before it.
    private let versions: [Version]
    private let branches: [Lineage.Branch?]

    /// Reads it to its end: on one that is torn or damaged nothing can rest.
    /// - Parameter ring: whose backup is to go on from it.
    init(_ path: String, in store: BackupStore = BackupStore(), ring: String) throws(CLIError) {
        let source: any ByteSource = try store.open(path)
        let (reader, check): (BackupReader, BackupCheck) = try store.check(source)
        guard reader.head.ring == ring else {
            throw .refused(
                "\(source.name) is of ring \(reader.head.ring), this one is \(ring): what changed since is not known; make a whole backup"
            )
        }
        name = source.name
        link = BackupLink(digest: check.digest, time: reader.head.time)
        (versions, branches) = (check.versions, reader.branches)
    }

    /// Each slot's version, if the ring's history includes it. The other slots get one that no ring has, so they are read whole.
    package func versions(in lineages: SlotLineages) -> [Version] {
        Slot.all.map { slot in
            let isIncluded: Bool = branches.dropFirst(slot.index).first?.map(lineages[slot].includes) == true
            return isIncluded ? versions[slot.index] : Version(rawValue: .max)
        }
    }
}
