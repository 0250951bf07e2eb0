import TorcAdmin
import TorcBase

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
    private let keeper: HistoryKeeper
    private let editor: SettingsEditor

    package init(
        _ parameters: Parameters, of local: any LocalNode, settings: ReplicatedSettings,
        history: HistoryKeeper, editor: SettingsEditor
    ) {
        (self.parameters, self.local, self.settings) = (parameters, local, settings)
        (keeper, self.editor) = (history, editor)
    }

    package func onTick() {
        guard let time = nextOffer, time <= local.now, local.isInRing, let known = settings.current?.parameters else { return }
        guard parameters.assigned.contains(where: { known[$0.key] == nil }) else { return endOffer(known) }
        nextOffer = local.now + Self.offerTimeout
        keeper.update({ [unowned self] in addUnset(to: &$0) }) { [unowned self] end in
            switch end {
            case .written(let history), .unchanged(let history): endOffer(history.state.settings?.parameters ?? known)
            case .failed, .unknown: nextOffer = local.now + Self.offerInterval
            }
        }
    }

    private func addUnset(to history: inout RingHistory) {
        for parameter in parameters.assigned where !history.assigns(parameter.key) {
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
