import TorcConsole
import TorcModel

/// A ring's data at one time, as a chain of backups or an archive has it. Its files have passed their checksums.
package protocol SavedState {
    /// What messages call it.
    var name: String { get }
    var head: BackupHead { get }
    var configuration: RingConfiguration { get }
    /// True if it must be read through once before it is restored: it may have pages to count, or patches that do not fit.
    var needsTrialRun: Bool { get }

    /// True if the latest file lacks a part that an older one has.
    func hasOnlyOlder<Item>(_ part: (RingConfiguration) -> [Item]) -> Bool

    /// Every entry once, slot by slot. It can be called again.
    /// - Parameter progress: is told how much has been read, from 0 to 1.
    func forEachEntry(_ body: (KeyedEntry, Slot) throws(CLIError) -> Void, progress: (Double) -> Void) throws(CLIError)
}
