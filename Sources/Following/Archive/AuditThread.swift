import Glibc
import TorcBackups
import TorcBase
import TorcConsole

/// Runs an `ArchiveAudit` on a thread of its own, so that reading a snapshot delays no segment.
final class AuditThread {
    /// The end of one audit. It has no problem if the claim holds, and fails if the store does not answer.
    private typealias Outcome = (claim: ArchiveAudit.Claim, problem: Result<String?, CLIError>)
    private typealias Shared = (claim: ArchiveAudit.Claim?, latest: Outcome?, isDue: Bool, isStopped: Bool)

    private static let pollMicroseconds: UInt32 = 50_000

    private let shared: Monitor<Shared> = Monitor((nil, nil, false, false))

    /// A new snapshot is audited at once.
    init(_ audit: ArchiveAudit, every span: Duration) throws(CLIError) {
        try Background.start { [shared] in
            var (hasWarned, dueAt): (Bool, ContinuousClock.Instant) = (false, .now)
            while !shared.withLock({ $0.isStopped }) {
                let due: ArchiveAudit.Claim? = shared.withLock { shared in
                    let isAsked: Bool = exchange(&shared.isDue, with: false)
                    if isAsked { shared.latest = nil }
                    return isAsked || .now >= dueAt || shared.claim?.snapshot != shared.latest?.claim.snapshot
                        ? shared.claim : nil
                }
                guard let claim = due else {
                    usleep(Self.pollMicroseconds)
                    continue
                }
                let problem: Result<String?, CLIError> = Result { () throws(CLIError) in try audit.problem(with: claim) }
                if case .failure(let error) = problem {
                    if !exchange(&hasWarned, with: true) {
                        RingConfiguration.warn("the files cannot be checked: \(error.message)")
                    }
                } else {
                    hasWarned = false
                }
                shared.withLock { $0.latest = (claim, problem) }
                dueAt = .now + span
            }
        }
    }

    deinit { shared.withLock { $0.isStopped = true } }

    /// - Returns: what the latest audit of the claim's snapshot has found; nil until one has ended.
    func finding(for claim: ArchiveAudit.Claim?) -> Result<String?, CLIError>? {
        shared.withLock { shared in
            shared.claim = claim
            return shared.latest.flatMap { $0.claim.snapshot == claim?.snapshot ? $0.problem : nil }
        }
    }

    /// Waits for an audit that begins now.
    func problem(with claim: ArchiveAudit.Claim) throws(CLIError) -> String? {
        shared.withLock { ($0.claim, $0.isDue) = (claim, true) }
        while true {
            if let latest = shared.withLock({ $0.isDue ? nil : $0.latest }) { return try latest.problem.get() }
            usleep(Self.pollMicroseconds)
        }
    }
}
