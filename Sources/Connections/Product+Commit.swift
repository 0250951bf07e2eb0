import CTorcCommit
import TorcBase

extension Product {
    /// The first digits of the commit that the program was built from, or nil if that is unknown.
    package static let commit: String? = torc_commit().map { String(cString: $0) }
}
