import TorcCluster
import TorcModel
import TorcProcedures
import TorcRedisServer

extension TorcNode {
    func wireChannels() {
        redis.connect(to: ringNode.channels)
        ringNode.answerCommand = { [unowned self] in
            $0 == ClientAddressBook.question ? clientAddresses.rows : inspectionRows(for: $0) ?? redis.answer($0)
        }
        ringNode.onSettings = { [unowned self] in
            clients.layout = ringNode.layout
            redis.onSettings(ringParameters, asyncDatabases: ringNode.service.earlyAnswers.asyncDatabases)
            followKeyEvents()
        }
    }

    /// While none are published writes note none.
    private func followKeyEvents() {
        let classes: KeyEventClasses = KeyEventClasses(rawValue: UInt16(clamping: ringParameters.value(of: .keyEvents)))
        guard classes.isOn else { return ringNode.service.keyEvents.onKeyEvent = nil }
        ringNode.service.keyEvents.onKeyEvent = { [unowned redis] in redis.publish($0, as: classes) }
    }
}
