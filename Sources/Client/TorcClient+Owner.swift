import TorcAdmin
import TorcModel
import TorcProtocol

/// For who owns a ring: any node carries out what is asked here. Where it is refused nothing has changed.
extension TorcClient {
    // MARK: What all nodes go by

    /// How many copies each key has, and which slots were placed by hand.
    public func settings() async throws(TorcError) -> TorcSettings { try await tell(.settings(.all)) }

    /// Has each key kept on so many nodes from now on.
    /// - Parameter whenPossible: also where the ring has too few nodes, or zones, yet.
    /// - Returns: the settings then. `watch` shows how far the ring has come.
    @discardableResult
    public func setReplicas(_ count: Int, whenPossible: Bool = false) async throws(TorcError) -> TorcSettings {
        try await tell(.change(.replicas(count, whenPossible: whenPossible)))
    }

    /// Has events of keys published to Redis clients from now on.
    /// - Parameter letters: those of Redis's `notify-keyspace-events`; empty: none.
    @discardableResult
    public func setKeyspaceEvents(_ letters: String) async throws(TorcError) -> TorcSettings {
        try await assign("\(Parameter.Name.keyEvents.text)=\(letters)")
    }

    /// Lets leaders answer reads under a lease of 100 ms. Reads then rely on the nodes' clocks running at about the same rate.
    @discardableResult
    public func setReadLeases(_ isOn: Bool) async throws(TorcError) -> TorcSettings {
        try await tell(.change(.parameter(Parameter(.init(.readLeases), isOn ? 1 : 0))))
    }

    /// Bounds all databases together that have no bound of their own, as `CONFIG SET maxmemory` does.
    /// - Parameters:
    ///   - bytes: 0 for no bound.
    ///   - policy: of the databases that have none of their own.
    @discardableResult
    public func setMaxmemory(_ bytes: UInt64, policy: TorcEvictionPolicy) async throws(TorcError) -> TorcSettings {
        try await assign("\(Parameter.Name.maxmemory.text)=\(bytes) \(Parameter.Name.policy.text)=\(policy.rawValue)")
    }

    /// Replaces all settings of a database in one step.
    @discardableResult
    public func configure(database: Int, _ settings: TorcDatabaseSettings) async throws(TorcError) -> TorcSettings {
        guard Database(database) != nil else {
            throw TorcError(.invalidRequest, "a database has a number from 0 to \(Database.count - 1), not \(database)")
        }
        return try await assign(settings.assignments(for: database).joined(separator: " "))
    }

    /// Places a slot by hand, whoever comes or goes.
    /// - Parameter members: first who is to lead it; the ring adds what is missing.
    @discardableResult
    public func move(_ slot: TorcSlot, to members: [String]) async throws(TorcError) -> TorcSettings {
        try await tell(.change(try Self.pin(slot, members)))
    }

    /// Leaves a slot that was placed by hand to the ring again.
    @discardableResult
    public func unpin(_ slot: TorcSlot) async throws(TorcError) -> TorcSettings {
        try await tell(.change(.pin(.init(slot: slot.slot, nodes: []))))
    }

    // MARK: Dry runs

    /// What `setReplicas` would move.
    public func plan(replicas count: Int, whenPossible: Bool = false) async throws(TorcError) -> TorcPlan {
        try await plan(.settings(.replicas(count, whenPossible: whenPossible)))
    }

    /// What `move` would move, and `unpin` where there are no members.
    public func plan(moving slot: TorcSlot, to members: [String]) async throws(TorcError) -> TorcPlan {
        try await plan(.settings(members.isEmpty ? .pin(.init(slot: slot.slot, nodes: [])) : try Self.pin(slot, members)))
    }

    private static func pin(_ slot: TorcSlot, _ members: [String]) throws(TorcError) -> SettingsChange {
        guard !members.isEmpty else { throw TorcError(.invalidRequest, "no node is named") }
        var nodes: [NodeID] = []
        for member in members { nodes.append(try id(member)) }
        return .pin(.init(slot: slot.slot, nodes: nodes))
    }

    // MARK: What became of the ring

    public func history() async throws(TorcError) -> TorcHistory { try await tell(.history) }

    /// How the ring was after a change of its history.
    /// - Parameter change: its number; -1: the latest, -2: the one before.
    public func query(_ change: Int = -1) async throws(TorcError) -> TorcPast { try await tell(.query(change)) }

    // MARK: Leaving

    /// Has a node hand its slots over, leave the ring for ever and end. `departure` says how far it has come, `plan(leaving:)` what
    /// that moves.
    public func leave(_ node: String) async throws(TorcError) { try await order(.leave(try Self.id(node), isCancelled: false)) }

    /// Has a node stay that is about to leave.
    public func cancelLeave(_ node: String) async throws(TorcError) {
        try await order(.leave(try Self.id(node), isCancelled: true))
    }

    /// The node checks the values.
    private func assign(_ assignments: String) async throws(TorcError) -> TorcSettings {
        try await answer(to: JSONRequest(kind: .administration("RING \(assignments)"))).told(TorcSettings.self)
    }

    private func order(_ operation: AdminOperation) async throws(TorcError) {
        if let error = try await answer(to: JSONRequest(operation)).error { throw error }
    }

    private func tell<Told: RingAnswer>(_ operation: AdminOperation) async throws(TorcError) -> Told {
        try await answer(to: JSONRequest(operation)).told(Told.self)
    }
}
