import TorcCluster
import TorcModel
import TorcProcedures
import TorcRedisServer
import TorcStorage

extension TorcNode {
    func wireChannels() {
        redis.connect(to: ringNode.channels)
        ringNode.answerCommand = { [unowned self] in
            $0 == ClientAddressBook.question
                ? clientAddresses.rows : inspectionRows(for: $0) ?? insights.answer($0) ?? redis.answer($0)
        }
        ringNode.service.keyEvents.onEventsLost = { [unowned redis] in redis.closeSubscribersOfKeyEvents() }
        ringNode.coordinator.onShapeChange = { [unowned self] in followLayout() }
        ringNode.onSettings = { [unowned self] in
            followLayout()
            redis.onSettings(ringParameters, in: ringNode.layout, asyncDatabases: ringNode.service.earlyAnswers.asyncDatabases)
            followKeyEvents()
            clients.access.isReadOnly = ringParameters.isStandby
        }
    }

    /// Connections go by what the ring is now: one shard, or several.
    private func followLayout() {
        clients.layout = ringNode.layout == .single ? .single : ringNode.coordinator.isOneShard ? .oneShard : .sharded
    }

    /// While none are published writes note none.
    private func followKeyEvents() {
        let classes: KeyEventClasses = KeyEventClasses(rawValue: UInt16(clamping: ringParameters.value(of: .keyEvents)))
        guard classes.isOn else { return ringNode.service.keyEvents.onKeyEvent = nil }
        ringNode.service.keyEvents.onKeyEvent = { [unowned redis] in redis.publish($0, as: classes) }
    }
}
