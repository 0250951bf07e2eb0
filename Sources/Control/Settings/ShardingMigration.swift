import TorcBase
import TorcModel
import TorcWire

/// Turns a ring that had a shard for each slot, before data format 18, into one with `sharding=auto`.
///
/// Such a ring has not recorded whether an operator chose its placement, so the nodes' flags decide. The leader of the history asks them.
///
/// Invariant: the ring changes only after every active node has said that it has neither `-sharding always` nor `-redis-cluster`.
package final class ShardingMigration {
    private static let interval: Duration = .seconds(1)

    /// Nil while a question or change is under way, and for good once a node has objected.
    private var nextTry: Instant? = .zero

    private unowned let local: any LocalNode
    private let settings: ReplicatedSettings
    private let surveys: Surveys
    private let keeper: HistoryKeeper
    private let editor: SettingsEditor

    package init(
        _ local: any LocalNode, settings: ReplicatedSettings, surveys: Surveys, history: HistoryKeeper, editor: SettingsEditor
    ) { (self.local, self.settings, self.surveys, keeper, self.editor) = (local, settings, surveys, history, editor) }

    /// - Parameter isDue: true if this node leads the history, and the ring's shards are few enough to move.
    package func onTick(isDue: @autoclosure () -> Bool) {
        guard settings.current?.layout == .sharded, let time = nextTry, time <= local.now, isDue() else { return }
        let nodes: [NodeID] = local.ring.records.filter { $0.status == .active }.map(\.node)
        guard nodes.allSatisfy(surveys.canAsk) else { return }
        nextTry = nil
        surveys.ask(nodes.map { ($0, .mayShardAutomatically) }) { [unowned self] answers in
            for node in nodes {
                guard case .refused(let flag) = answers[node] else { continue }
                return local.note(.info("the ring keeps sharding=always, since \(node) has \(flag)"))
            }
            if answers.count == nodes.count { change() } else { retry() }
        }
    }

    private func change() {
        keeper.update({ [unowned self] history in
            guard history.state.settings?.layout == .sharded else { return }
            editor.record(.automaticSharding, "sharding is auto", by: "the upgrade", in: &history)
        }) { [unowned self] _ in retry() }
    }

    private func retry() { nextTry = local.now + Self.interval }
}
