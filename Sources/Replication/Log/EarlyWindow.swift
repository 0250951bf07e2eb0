import TorcBase
import TorcModel

/// Bounds the age of the writes that a leader has answered and not committed, without keeping a time for each.
///
/// Invariant: every such write was entered at `since` or later. Under steady load `since` is about two commits old.
package struct EarlyWindow {
    private var since: Instant = .zero
    /// One of those writes, and when it was entered. Once it is committed, so are all earlier ones.
    private var mark: Version = .zero
    private var markedAt: Instant = .zero
    private var latest: Version = .zero

    /// An upper bound of the age of the oldest.
    package func age(commit: Version, now: Instant) -> Duration {
        latest <= commit ? .zero : now.since(mark <= commit ? markedAt : since)
    }

    mutating func note(_ version: Version, commit: Version, now: Instant) {
        if mark <= commit { (since, mark, markedAt) = (latest <= commit ? now : markedAt, version, now) }
        latest = version
    }
}
