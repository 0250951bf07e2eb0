import Glibc
import TorcCluster
import TorcDefects
import TorcModel
import TorcReplication
import TorcServing

extension NodeSettings {
    /// Applies the environment variables of tests (docs/design/testing.md#time-and-chance). Only builds with `-D DEFECTS` read them.
    /// `TORC_DEFECT` names a mutant, which proves the checks of `torc-torture`.
    mutating func applyTestVariables() {
        #if DEFECTS
            func text(_ name: String) -> String? { getenv(name).map { String(cString: $0) } }
            func span(_ name: String) -> Duration? { text(name).flatMap { UInt16($0) }.map { .seconds($0) } }
            replication.defect = text("TORC_DEFECT").flatMap { Defect(rawValue: $0) }
            replication.requestTimeout = span("TORC_REQUEST_TIMEOUT_SECONDS") ?? replication.requestTimeout
            serving.feedBurstSpan = span("TORC_FEED_BURST_SECONDS") ?? serving.feedBurstSpan
        #endif
    }
}
