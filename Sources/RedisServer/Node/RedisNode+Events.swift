import TorcAdmin
import TorcBase
import TorcCoordination
import TorcModel
import TorcServing

/// Inputs from the node.
extension RedisNode {
    package func connect(to router: ChannelRouter) {
        channels.router = router
        tracking.feed = router.changes
        channels.onMonitorLine = { [unowned self] in deliver(monitorLine: String(decoding: $0, as: UTF8.self)) }
        router.onMonitoredChange = { [unowned self] in
            diagnosis.hasRemoteMonitors = channels.router?.isMonitored == true
            updateTakesPlain()
        }
        runner.subscriberCount = { [unowned self] in subscriberCount(of: $0, isSharded: $1) }
    }

    package func onSettings(_ parameters: Parameters, in layout: DatabaseLayout, asyncDatabases: AsyncDatabases) {
        onParameters(parameters)
        clients.pipelineOrder = parameters.pipelineOrder
        earlyWrites.databases = asyncDatabases
    }

    /// - Parameter reason: why the node is cut off from its ring, or nil if it is not.
    /// - Parameter isAvoided: true if Sentinel sends clients to other nodes, because this one is degraded or drained.
    package func onIsolation(_ reason: String?, isAvoided: Bool, now: Instant) {
        cutOffReason = reason
        cutOffClients.onTick(of: self, isAvoided: isAvoided, now: now)
    }

    package func noteTurn(lasting span: Duration) {
        diagnosis.note("turn", microseconds: Int64(span.wholeMicroseconds), at: clients.loop.walltime)
    }
}
