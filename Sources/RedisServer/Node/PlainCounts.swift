import TorcRequests

/// Counts one batch of GETs and SETs on the fast path.
struct PlainCounts {
    var all = 0
    var sets = 0
    /// GETs that found nothing.
    var misses = 0

    mutating func note(_ kind: RequestView.Kind) {
        if case .set = kind { sets += 1 }
    }
}
