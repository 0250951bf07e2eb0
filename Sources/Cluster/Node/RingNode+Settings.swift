import TorcMembership
import TorcModel

/// What all nodes of the ring go by (`RingSettings`): how an operator changes it, and how everybody hears of it.
///
/// Invariant: of the settings that a node has heard of it keeps those of the highest number, also through a restart. Who has a
/// link to a node that knows later ones hears them there.
extension RingNode {
    /// How many nodes are to keep each key.
    package var replicas: Int { sharedSettings?.replicas ?? rememberedReplicas ?? settings.replicas }

    var placementRules: PlacementRules { PlacementRules(sharedSettings) ?? PlacementRules(replicas: replicas) }

    // MARK: Hearing of them

    func take(_ heard: RingSettings, from node: NodeID) {
        if let known = sharedSettings, known.number > heard.number { return send(.settings(known), to: node) }
        adopt(heard)
    }

    func tellSettings(to node: NodeID) {
        if let sharedSettings, features(of: node).contains(.settings) { send(.settings(sharedSettings), to: node) }
    }

    /// - Returns: whether they are news.
    @discardableResult
    func adopt(_ new: RingSettings) -> Bool {
        guard new.number > sharedSettings?.number ?? 0 else { return false }
        if let obstacle = obstacle(to: new.layout) {
            end(failing: obstacle)
            return false
        }
        let old = replicas
        sharedSettings = new
        if membership != nil { isRingDirty = true }
        // A gateway may have no link to the node that has written them.
        if !settings.isGateway { for gateway in linkedGateways { tellSettings(to: gateway) } }
        if old != new.replicas { host.note(.info("each key is to have \(new.replicas) copies in this ring, not \(old)")) }
        return true
    }

    /// Who has written them, or leads their slot, tells all; new links correct the rest.
    func spreadSettings() {
        for node in linkedPeers { tellSettings(to: node) }
    }

    /// What there is too little of for as many copies as the ring is to keep.
    var settingsWarnings: [String] {
        let nodes = ring.records.count(where: \.takesPlaces)
        guard sharedSettings?.areChanged == true, nodes < replicas, let lack = lack(for: replicas) else { return [] }
        return ["each key is to have \(replicas) copies, but \(lack)"]
    }

    // MARK: Changing them

    package func change(_ wish: SettingsChange, _ take: @escaping (AdministrationAnswer) -> Void) {
        do throws(RefusedChange) { try check(wish) } catch { return take(.refused(error.reason)) }
        changeHistory({ [unowned self] history throws(RefusedChange) in try write(wish, into: &history) }) { [unowned self] end in
            switch end {
            case .written(let history), .unchanged(let history):
                if let settings = history.state.settings { adopt(settings) }
                guard wish.affectsWrites else { return take(tellSettings()) }
                // The next write may be at any node, and is to go by the new settings.
                spreadSettings()
                channels.whenHeard { [unowned self] in take(tellSettings()) }
            case .failed(let reason): take(.refused(reason))
            case .unknown(let reason): take(.unknown(reason))
            }
        }
    }

    /// Changes nothing, and goes by the same checks: calls `take` with where slots would be, or with why that cannot be.
    func tryOut(_ wish: SettingsChange, _ take: @escaping (Result<PlacementRules, RefusedChange>) -> Void) {
        do throws(RefusedChange) { try check(wish) } catch { return take(.failure(error)) }
        draftHistory({ [unowned self] history throws(RefusedChange) in try write(wish, into: &history) }) { [unowned self] in
            take($0.map { PlacementRules($0.next.state.settings) ?? placementRules })
        }
    }

    /// By what this node knows of the others.
    private func check(_ wish: SettingsChange) throws(RefusedChange) {
        guard isInRing else { throw RefusedChange(reason: "this node is in no ring yet") }
        if let obstacle = obstacle(to: wish.level) { throw RefusedChange(reason: "\(obstacle); nothing was changed") }
        switch wish {
        case .replicas(let wanted, let whenPossible):
            guard !whenPossible, wanted > replicas, let lack = lack(for: wanted) else { return }
            throw RefusedChange(
                reason: "\(lack); nothing was changed. REPLICAS \(wanted) -when-possible has it so once they are there")
        case .pin(let pin): try check(pin)
        case .parameter: break
        case .several(let changes): for change in changes { try check(change) }
        }
    }

    /// By what the ring has.
    private func write(_ wish: SettingsChange, into history: inout RingHistory) throws(RefusedChange) {
        switch wish {
        case .replicas(let wanted, _):
            guard history.state.settings?.replicas != wanted else { return }
            history.add(.replicas(wanted), "each key is to have \(wanted) copies, by an operator at \(me)", at: ringTime)
        case .pin(let pin): try write(pin, into: &history)
        case .parameter(let parameter):
            guard !(history.state.settings?.parameters ?? Parameters()).contains(parameter) else { return }
            record(.parameter(parameter), parameter.summary, in: &history)
        case .several(let changes): for change in changes { try write(change, into: &history) }
        }
    }

    /// A ring's settings begin with its number of replicas.
    func record(_ change: RingHistory.Change, _ words: String, by author: String = "an operator", in history: inout RingHistory) {
        if history.state.settings == nil {
            history.add(.replicas(replicas), "each key has \(replicas) \(replicas == 1 ? "copy" : "copies")", at: ringTime)
        }
        history.add(change, "\(words), by \(author) at \(me)", at: ringTime)
    }

    /// Nil: there are enough nodes, and where they are in zones, enough of these.
    private func lack(for replicas: Int) -> String? {
        let nodes = ring.records.filter(\.takesPlaces)
        if nodes.count < replicas { return "the ring has \(nodes.count) node\(nodes.count == 1 ? "" : "s")" }
        let zones = Set(nodes.map { Array($0.zone.utf8) }).count
        return zones > 1 && zones < replicas ? "its nodes are in \(zones) zones" : nil
    }

    func tellSettings() -> AdministrationAnswer {
        .told(.settings(sharedSettings ?? RingSettings(number: 0, replicas: replicas)))
    }
}

extension SettingsChange {
    fileprivate var affectsWrites: Bool {
        switch self {
        case .replicas, .pin: false
        case .parameter: true
        case .several(let changes): changes.contains(where: \.affectsWrites)
        }
    }
}
