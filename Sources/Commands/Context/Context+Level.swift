import TorcModel
import TorcRedis

extension Context {
    /// Refuses a command or option during a rolling upgrade, until all members have the release that brought it.
    package func require(_ level: FeatureLevel, for feature: @autoclosure () -> String) throws(RedisFault) {
        guard let reason = view?.obstacle(to: level) else { return }
        throw .needsNewerRelease(feature(), reason)
    }
}
