import TorcAdmin
import TorcInterface
import TorcMembership
import TorcModel

/// Validates an operator's change of the ring's settings, and writes it to the history.
package final class SettingsEditor {
    private unowned let local: any LocalNode
    private let settings: ReplicatedSettings
    private let keeper: HistoryKeeper
    private let whenDelivered: (@escaping () -> Void) -> Void

    /// - Parameter whenDelivered: calls back once the peers have received everything that was sent so far.
    package init(
        _ local: any LocalNode, settings: ReplicatedSettings, history: HistoryKeeper,
        whenDelivered: @escaping (@escaping () -> Void) -> Void
    ) {
        (self.local, self.settings, keeper, self.whenDelivered) = (local, settings, history, whenDelivered)
    }

    private var replicas: Int { settings.replicas }

    /// For STATUS, if the ring has too few nodes for its number of copies, or only its pins keep it from being one shard.
    package var warnings: [String] {
        let nodes = local.ring.records.count(where: \.takesPlaces)
        var found: [String] = []
        if settings.current?.areChanged == true, nodes < replicas, let shortfall = shortfall(for: replicas) {
            found.append("each key is to have \(replicas) copies, but \(shortfall)")
        }
        if settings.placementRules.isSplitByPins(nodes: nodes) {
            found.append("slots are pinned to different nodes, which splits the ring into shards: UNPIN some to get one again")
        }
        return found
    }

    package func change(_ change: SettingsChange, _ completion: @escaping (AdministrationAnswer) -> Void) {
        do throws(RefusedChange) { try check(change) } catch { return completion(.refused(error.reason)) }
        keeper.update({ [unowned self] history throws(RefusedChange) in try write(change, into: &history) }) {
            [unowned self] result in
            switch result {
            case .written(let history), .unchanged(let history):
                // If this node leads the history, no other would tell the peers of a change whose author has failed.
                if let written = history.state.settings, settings.adopt(written), !local.has(.keepFoundSettings) {
                    settings.broadcast()
                }
                guard change.affectsWrites else { return completion(settings.report) }
                // The next write may be at any node, and is to go by the new settings.
                settings.broadcast()
                whenDelivered { [unowned self] in completion(settings.report) }
            case .failed(let reason): completion(.refused(reason))
            case .unknown(let reason): completion(.unknown(reason))
            }
        }
    }

    /// A dry run with the same checks: completes with the placement rules after the change.
    func preview(_ change: SettingsChange, _ completion: @escaping (Result<PlacementRules, RefusedChange>) -> Void) {
        do throws(RefusedChange) { try check(change) } catch { return completion(.failure(error)) }
        keeper.preview({ [unowned self] history throws(RefusedChange) in try write(change, into: &history) }) { [unowned self] in
            completion($0.map { PlacementRules($0.next.state.settings) ?? settings.placementRules })
        }
    }

    /// Checks it against this node's view of the ring.
    private func check(_ change: SettingsChange) throws(RefusedChange) {
        guard local.isInRing else { throw RefusedChange(reason: "this node is in no ring yet") }
        switch change {
        case .replicas(let wanted, let whenPossible):
            guard !whenPossible, wanted > replicas, let shortfall = shortfall(for: wanted) else { return }
            throw RefusedChange(
                reason: "\(shortfall); nothing was changed. REPLICAS \(wanted) -when-possible has it so once they are there")
        case .pin(let pin): try check(pin)
        case .parameter, .drain(_, isDrained: false): break
        case .leaderZone(let zone): try check(zone: zone)
        case .drain(let node, _): try check(active: node)
        case .automaticSharding:
            guard settings.current?.layout == .single else { return }
            throw RefusedChange(
                reason: "this ring has -db0 single, which cannot change: restore a backup into a new ring; nothing was changed")
        case .several(let changes): for part in changes { try check(part) }
        }
    }

    /// Checks it against the history, and adds it.
    private func write(_ change: SettingsChange, into history: inout RingHistory) throws(RefusedChange) {
        switch change {
        case .replicas(let wanted, _):
            guard history.state.settings?.replicas != wanted else { return }
            history.add(
                .replicas(wanted), "each key is to have \(wanted) copies, by an operator at \(local.me)", at: local.ringTime)
        case .pin(let pin): try write(pin, into: &history)
        case .parameter(let parameter):
            guard !(history.state.settings?.parameters ?? Parameters()).contains(parameter) else { return }
            record(.parameter(parameter), parameter.summary, in: &history)
        case .automaticSharding:
            if history.state.settings?.layout != .auto { record(.automaticSharding, "sharding is auto", in: &history) }
        case .leaderZone(let zone):
            var rules: LeaderRules = history.state.settings?.leaderRules ?? LeaderRules()
            guard !exchange(&rules.zone, with: zone).utf8.elementsEqual(zone.utf8) else { return }
            record(.leaderRules(rules), zone.isEmpty ? "any zone may lead" : "zone \(zone) is to lead", in: &history)
        case .drain(let node, let isDrained): try write(node, isDrained: isDrained, into: &history)
        case .several(let changes): for part in changes { try write(part, into: &history) }
        }
    }

    /// A ring's settings begin with its number of replicas.
    func record(_ change: RingHistory.Change, _ summary: String, by author: String = "an operator", in history: inout RingHistory)
    {
        if history.state.settings == nil {
            history.add(.replicas(replicas), "each key has \(replicas) \(replicas == 1 ? "copy" : "copies")", at: local.ringTime)
        }
        history.add(change, "\(summary), by \(author) at \(local.me)", at: local.ringTime)
    }

    /// Nil if there are enough nodes and zones.
    private func shortfall(for replicas: Int) -> String? {
        let nodes = local.ring.records.filter(\.takesPlaces)
        if nodes.count < replicas { return "the ring has \(nodes.count) node\(nodes.count == 1 ? "" : "s")" }
        let zones = Set(nodes.map { Array($0.zone.utf8) }).count
        return zones > 1 && zones < replicas ? "its nodes are in \(zones) zones" : nil
    }

    private func check(zone: String) throws(RefusedChange) {
        let zones: [String] = local.ring.records.filter { $0.takesPlaces && !$0.zone.isEmpty }.map(\.zone)
        guard !zone.isEmpty, !zones.contains(where: { $0.utf8.elementsEqual(zone.utf8) }) else { return }
        let advice: String =
            zones.isEmpty ? "start the nodes with -zone" : "use one of \(Set(zones).sorted().joined(separator: ", "))"
        throw RefusedChange(reason: "no node is in zone \(zone): \(advice); nothing was changed")
    }

    private func check(active node: NodeID) throws(RefusedChange) {
        guard local.ring.record(of: node)?.takesPlaces != true else { return }
        throw RefusedChange(reason: "there is no active node \(node) in this ring; nothing was changed")
    }

    private func write(_ node: NodeID, isDrained: Bool, into history: inout RingHistory) throws(RefusedChange) {
        var rules: LeaderRules = history.state.settings?.leaderRules ?? LeaderRules()
        guard rules.drained.contains(node) != isDrained else { return try check(active: node) }
        rules.drained.removeAll { $0 == node || local.ring.record(of: $0)?.status == .gone }
        if isDrained { rules.drained = (rules.drained + [node]).sorted() }
        guard !isDrained || local.ring.records.contains(where: { $0.takesPlaces && !rules.drained.contains($0.node) }) else {
            throw RefusedChange(reason: "no other node is left to lead: UNDRAIN or add one first; nothing was changed")
        }
        record(.leaderRules(rules), "\(node) is \(isDrained ? "drained" : "no longer drained")", in: &history)
    }

    private func check(_ pin: RingSettings.Pin) throws(RefusedChange) {
        for node in pin.nodes { try check(active: node) }
        guard pin.nodes.count <= replicas else {
            throw RefusedChange(reason: "each key has \(replicas) copies, not \(pin.nodes.count); nothing was changed")
        }
    }

    private func write(_ pin: RingSettings.Pin, into history: inout RingHistory) throws(RefusedChange) {
        func refusal(_ reason: String) -> RefusedChange { RefusedChange(reason: "\(reason); nothing was changed") }
        guard let settings = history.state.settings else { throw refusal("the ring has only just begun: try again in a second") }
        // The slots of a ring of one shard move together, so the pin of its first slot stands for all.
        let pin: RingSettings.Pin = settings.layout == .oneShard ? RingSettings.Pin(slot: Slot(key: []), nodes: pin.nodes) : pin
        let known = settings.pins.first { $0.slot == pin.slot }
        guard known != nil || !pin.nodes.isEmpty else { throw refusal("slot \(pin.slot) is where the rules say") }
        guard known != pin else { return }
        guard known != nil || settings.pins.count < RingSettings.pinsMax else {
            throw refusal("\(RingSettings.pinsMax) slots are placed by hand already: UNPIN some")
        }
        history.add(.pin(pin), "\(pin.summary), by an operator at \(local.me)", at: local.ringTime)
    }
}

extension SettingsChange {
    fileprivate var affectsWrites: Bool {
        switch self {
        case .replicas, .pin, .leaderZone, .drain: false
        case .parameter, .automaticSharding: true
        case .several(let changes): changes.contains(where: \.affectsWrites)
        }
    }
}

extension RingSettings.Pin {
    fileprivate var summary: String {
        guard let first = nodes.first else { return "slot \(slot) is to be where the rules say" }
        let others = nodes.dropFirst().map(\.text).joined(separator: ", ")
        return "slot \(slot) is to be led by \(first)" + (others.isEmpty ? "" : ", with copies on \(others)")
    }
}
