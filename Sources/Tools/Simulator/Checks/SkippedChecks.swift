/// Checks that were not made, by reason.
package struct SkippedChecks: Equatable, Sendable {
    /// Plain reads that showed a rotten entry, or may have.
    package var corruptReads = 0
    /// Reports of differing copies that a rot in their slot explains.
    package var corruptionReports = 0
    /// Answers, commits and histories of slots in which an operator accepted the loss of committed writes.
    package var afterLoss = 0

    package var total: Int { corruptReads + corruptionReports + afterLoss }

    package var words: String {
        "\(total) checks skipped: \(corruptReads) reads of rotten entries, \(corruptionReports) reports of them, "
            + "\(afterLoss) after accepted losses"
    }

    static func += (sum: inout SkippedChecks, more: SkippedChecks) {
        sum.corruptReads += more.corruptReads
        sum.corruptionReports += more.corruptionReports
        sum.afterLoss += more.afterLoss
    }
}
