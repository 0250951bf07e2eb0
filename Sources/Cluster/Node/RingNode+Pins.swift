import TorcMembership
import TorcModel

/// Slots that operators have placed by hand (`RingSettings.Pin`).
extension RingNode {
    func check(_ pin: RingSettings.Pin) throws(RefusedChange) {
        for node in pin.nodes where ring.record(of: node)?.takesPlaces != true {
            throw RefusedChange(reason: "there is no active node \(node) in this ring; nothing was changed")
        }
        guard pin.nodes.count <= replicas else {
            throw RefusedChange(reason: "each key has \(replicas) copies, not \(pin.nodes.count); nothing was changed")
        }
    }

    func write(_ pin: RingSettings.Pin, into history: inout RingHistory) throws(RefusedChange) {
        func refusal(_ reason: String) -> RefusedChange { RefusedChange(reason: "\(reason); nothing was changed") }
        guard let settings = history.state.settings else { throw refusal("the ring has only just begun: try again in a second") }
        let known = settings.pins.first { $0.slot == pin.slot }
        guard known != nil || !pin.nodes.isEmpty else { throw refusal("slot \(pin.slot) is where the rules say") }
        guard known != pin else { return }
        guard known != nil || settings.pins.count < RingSettings.pinsMax else {
            throw refusal("\(RingSettings.pinsMax) slots are placed by hand already: UNPIN some")
        }
        history.add(.pin(pin), "\(pin.words), by an operator at \(me)", at: ringTime)
    }
}

extension RingSettings.Pin {
    fileprivate var words: String {
        guard let first = nodes.first else { return "slot \(slot) is to be where the rules say" }
        let others = nodes.dropFirst().map(\.text).joined(separator: ", ")
        return "slot \(slot) is to be led by \(first)" + (others.isEmpty ? "" : ", with copies on \(others)")
    }
}
