import TorcBase
import TorcModel

/// Parameters from a node's flags and configuration file.
///
/// Invariant: they only fill in what the ring has no value for. So a restart with an old file never replaces an operator's value.
/// A parameter that was reset has none, and is filled in again.
package final class ParameterOffer {
    /// Longer than a change of the history can take.
    private static let offerTimeout: Duration = .seconds(30)
    private static let offerInterval: Duration = .milliseconds(250)

    /// Nil once the ring has a value for each.
    private var nextOffer: Instant? = .zero
    private let parameters: Parameters
    private unowned let local: any LocalNode
    private let settings: ReplicatedSettings
    private let levels: LevelGate
    private let keeper: HistoryKeeper
    private let editor: SettingsEditor

    package init(
        _ parameters: Parameters, of local: any LocalNode, settings: ReplicatedSettings, levels: LevelGate,
        history: HistoryKeeper, editor: SettingsEditor
    ) {
        (self.parameters, self.local, self.settings) = (parameters, local, settings)
        (self.levels, keeper, self.editor) = (levels, history, editor)
    }

    package func onTick() {
        guard let time = nextOffer, time <= local.now, local.isInRing, let known = settings.current?.parameters else { return }
        guard parameters.assigned.contains(where: { known[$0.key] == nil }) else { return endOffer(known) }
        nextOffer = local.now + Self.offerInterval
        // One that has to wait for an upgrade must not hold back the others.
        let allowed: [Parameter] = parameters.assigned.filter { levels.obstacle(to: Parameters([$0]).level) == nil }
        guard allowed.contains(where: { known[$0.key] == nil }) else { return }
        nextOffer = local.now + Self.offerTimeout
        keeper.update({ [unowned self] in addUnset(allowed, to: &$0) }) { [unowned self] end in
            switch end {
            case _ where allowed.count < parameters.assigned.count: nextOffer = local.now + Self.offerInterval
            case .written(let history), .unchanged(let history): endOffer(history.state.settings?.parameters ?? known)
            case .failed, .unknown: nextOffer = local.now + Self.offerInterval
            }
        }
    }

    /// For STATUS, while an older release keeps the ring from taking them.
    package var warnings: [String] {
        guard nextOffer != nil, !parameters.assigned.isEmpty,
            let obstacle = levels.obstacle(to: parameters.level)
        else {
            return []
        }
        return ["the ring settings of this node's configuration do not apply yet: \(obstacle)"]
    }

    private func addUnset(_ allowed: [Parameter], to history: inout RingHistory) {
        for parameter in allowed where !history.assigns(parameter.key) {
            editor.record(.parameter(parameter), parameter.summary, by: "the configuration", in: &history)
        }
    }

    private func endOffer(_ known: Parameters) {
        nextOffer = nil
        for parameter in parameters.assigned where known[parameter.key] != parameter.value {
            let present: String = Parameter(parameter.key, known[parameter.key]).assignment
            local.note(.warning("the ring has \(present), and keeps it; to change that: torc RING \(parameter.assignment)"))
        }
    }
}
