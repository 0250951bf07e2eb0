import TorcCluster
import TorcModel
import TorcProcedures

extension TorcNode {
    func wireChannels() {
        let redis = clients.redis
        redis.channels.router = ringNode.channels
        redis.tracking.feed = ringNode.channels.changes
        redis.channels.onMonitorLine = { [unowned redis] in redis.deliver(monitorLine: String(decoding: $0, as: UTF8.self)) }
        ringNode.channels.onMonitoredChange = { [unowned redis] in
            redis.diagnosis.hasRemoteMonitors = redis.channels.router?.isMonitored == true
            redis.updateTakesPlain()
        }
        ringNode.answerCommand = { [unowned self] in
            $0 == ClientAddressBook.question ? clientAddresses.rows : inspectionRows(for: $0) ?? redis.answer($0)
        }
        redis.runner.subscriberCount = { [unowned redis] in redis.subscriberCount(of: $0, isSharded: $1) }
        ringNode.onSettings = { [unowned self] in
            clients.layout = ringNode.layout
            clients.redis.onParameters(ringParameters)
            clients.redis.earlyWrites.databases = ringNode.replicator.asyncDatabases
            followKeyEvents()
        }
    }

    /// While none are published writes note none.
    private func followKeyEvents() {
        let classes: KeyEventClasses = KeyEventClasses(rawValue: UInt16(clamping: ringParameters.value(of: .keyEvents)))
        guard classes.isOn else { return ringNode.replicator.onKeyEvent = nil }
        ringNode.replicator.onKeyEvent = { [unowned redis = clients.redis] in redis.publish($0, as: classes) }
    }
}
