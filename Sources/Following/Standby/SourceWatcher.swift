import Glibc
import TorcBackups
import TorcBase
import TorcConsole
import TorcRingAccess

/// Reads a `FollowedConfiguration` again and again on a thread of its own, so that a slow node of the source delays no change of a key.
final class SourceWatcher {
    private static let pauseMicroseconds: UInt32 = 1_000_000

    private let shared: Monitor<(latest: FollowedConfiguration?, isStopped: Bool)> = Monitor((nil, false))

    init(_ source: RingPlace) throws(CLIError) {
        try Background.start { [shared] in
            var client: ConfigurationClient = ConfigurationClient(source)
            while !shared.withLock({ $0.isStopped }) {
                // The feed reports a source that is gone.
                let latest: FollowedConfiguration? = try? FollowedConfiguration(from: client)
                if latest == nil { client = ConfigurationClient(source) }
                shared.withLock { $0.latest = latest }
                usleep(Self.pauseMicroseconds)
            }
        }
    }

    deinit { shared.withLock { $0.isStopped = true } }

    /// - Returns: nil if none has been read since the last call.
    func takeLatest() -> FollowedConfiguration? { shared.withLock { $0.latest.take() } }
}
