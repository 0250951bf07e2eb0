import TorcBase
import TorcModel

/// Parameters from a node's flags and configuration file.
///
/// Invariant: they only fill in what the ring has no value for. So a restart with an old file never replaces an operator's value.
/// A parameter that was reset has none, and is filled in again.
extension RingNode {
    /// Longer than a change of the history can take.
    private static let offerTimeout: Duration = .seconds(30)
    private static let offerInterval: Duration = .milliseconds(250)

    /// Every tick.
    func offerParameters() {
        guard let time = nextParameterOffer, time <= now, isInRing, let known = sharedSettings?.parameters else { return }
        guard settings.parameters.assigned.contains(where: { known[$0.key] == nil }) else { return endOffer(known) }
        nextParameterOffer = now + Self.offerInterval
        guard obstacle(to: settings.parameters.level) == nil else { return }
        nextParameterOffer = now + Self.offerTimeout
        changeHistory({ [unowned self] in addUnsetParameters(to: &$0) }) { [unowned self] end in
            switch end {
            case .written(let history), .unchanged(let history): endOffer(history.state.settings?.parameters ?? known)
            case .failed, .unknown: nextParameterOffer = now + Self.offerInterval
            }
        }
    }

    /// For STATUS, while an older release keeps the ring from taking them.
    var parameterWarnings: [String] {
        guard nextParameterOffer != nil, !settings.parameters.assigned.isEmpty,
            let obstacle = obstacle(to: settings.parameters.level)
        else {
            return []
        }
        return ["the ring settings of this node's configuration do not apply yet: \(obstacle)"]
    }

    private func addUnsetParameters(to history: inout RingHistory) {
        for parameter in settings.parameters.assigned where !history.assigns(parameter.key) {
            record(.parameter(parameter), parameter.summary, by: "the configuration", in: &history)
        }
    }

    private func endOffer(_ known: Parameters) {
        nextParameterOffer = nil
        for parameter in settings.parameters.assigned where known[parameter.key] != parameter.value {
            let present: String = Parameter(parameter.key, known[parameter.key]).assignment
            host.note(.warning("the ring has \(present), and keeps it; to change that: torc RING \(parameter.assignment)"))
        }
    }
}
