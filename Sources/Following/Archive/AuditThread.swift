import Glibc
import TorcBackups
import TorcBase
import TorcConsole

/// Runs an `ArchiveAudit` on a thread of its own, so that reading a snapshot delays no segment.
final class AuditThread {
    private typealias Shared = (claim: ArchiveAudit.Claim?, finding: (snapshot: Int, problem: String)?, isStopped: Bool)

    private let shared: Monitor<Shared> = Monitor((nil, nil, false))

    init(_ audit: ArchiveAudit, every seconds: UInt32) throws(CLIError) {
        try Background.start { [shared] in
            var hasWarned: Bool = false
            while !shared.withLock({ $0.isStopped }) {
                guard let claim = shared.withLock({ $0.claim }) else {
                    usleep(100_000)
                    continue
                }
                do throws(CLIError) {
                    if let problem = try audit.problem(with: claim) { shared.withLock { $0.finding = (claim.snapshot, problem) } }
                    hasWarned = false
                } catch {
                    if !exchange(&hasWarned, with: true) {
                        RingConfiguration.warn("the files cannot be checked: \(error.message)")
                    }
                }
                sleep(seconds)
            }
        }
    }

    deinit { shared.withLock { $0.isStopped = true } }

    /// - Returns: a problem that has been found since the last call, if it still concerns the present.
    func problem(with claim: ArchiveAudit.Claim?) -> String? {
        shared.withLock { shared in
            shared.claim = claim
            return shared.finding.take().flatMap { $0.snapshot == claim?.snapshot ? $0.problem : nil }
        }
    }
}
