import TorcAdmin
import TorcBase
import TorcInterface
import TorcMembership
import TorcModel
import TorcRequests

/// Reads and writes the ring's history (`RingHistory`). The leader of its slot records how nodes come and go; any node records an
/// operator's changes. The ring's settings are the state that the history ends in.
///
/// Invariant: the history is only replaced by compare-and-set, with one that extends it.
package final class HistoryKeeper {
    private static let triesMax: Int = 5

    private var nextCheck: Instant = .zero
    /// The version that this node has last read as its leader.
    private var seen: (version: Version, state: RingHistory.State)?
    private var isWriting: Bool = false

    private unowned let local: any LocalNode
    private let records: any SystemRecords
    private let settings: ReplicatedSettings
    package let flushes: FlushLog

    package init(_ local: any LocalNode, records: any SystemRecords, settings: ReplicatedSettings) {
        (self.local, self.records, self.settings) = (local, records, settings)
        flushes = FlushLog(local, records: records)
    }

    /// Once a second, the leader records changes of membership, and spreads settings whose author has died.
    package func onTick(isServing: Bool, isReady: Bool) {
        flushes.onTick()
        guard local.now >= nextCheck, records.isConfigured(RingHistory.slot) else { return }
        nextCheck = local.now + .seconds(1)
        guard isServing, records.leads(RingHistory.slot),
            let found = records.localEntry(RingHistory.name, in: RingHistory.slot)
        else { return begin(isReady: isReady) }
        if found.version != seen?.version {
            guard records.verify(RingHistory.name, in: RingHistory.slot) else { return }
            guard let history = try? RingHistory(found.value) else { return }
            seen = (found.version, history.state)
        }
        guard let state = seen?.state else { return }
        if let recorded = state.settings, settings.adopt(recorded) { settings.broadcast() }
        let changes = changes(since: state)
        // This node has later settings if REPAIR or a restore has set the history back.
        if !changes.isEmpty || state.settings != settings.current || RingHistory.needsMigration(found.value) { write(changes) }
    }

    private func begin(isReady: Bool) {
        guard isReady, records.leads(RingHistory.slot) else { return }
        let replicas: Int = settings.replicas
        write([(.replicas(replicas), "each key has \(replicas) \(replicas == 1 ? "copy" : "copies")")] + changes(since: .init()))
    }

    private func write(_ changes: [(RingHistory.Change, String)]) {
        guard !isWriting else { return }
        isWriting = true
        update(
            { [unowned self] history in
                // Others may have written some of it meanwhile.
                let state = history.state
                for (change, summary) in changes where !state.has(change) { history.add(change, summary, at: local.ringTime) }
            }, triesLeft: 1
        ) { [unowned self] _ in isWriting = false }
    }

    private func changes(since state: RingHistory.State) -> [(RingHistory.Change, String)] {
        local.ring.records.compactMap { record in
            record.summary(since: state.record(of: record.node)).map { (.node(record), $0) }
        }
    }

    // MARK: Reading and writing

    enum UpdateResult {
        case written(RingHistory)
        /// There was nothing to write.
        case unchanged(RingHistory)
        /// Nothing was changed. The text tells an operator why.
        case failed(String)
        /// The write may have taken effect, or may still do so.
        case unknown(String)
    }

    /// Its result has the stored history as both `known` and `next`.
    private func read(_ completion: @escaping (Result<HistoryUpdate, RefusedChange>) -> Void) {
        records.submit(.get, on: RingHistory.name) { outcome in
            switch outcome {
            case .found(let entry):
                guard let history = try? RingHistory(entry.value) else {
                    return completion(.failure(RefusedChange(reason: "it is of a later release: upgrade this node")))
                }
                var update: HistoryUpdate = HistoryUpdate(known: history, condition: .version(entry.version), next: history)
                update.needsMigration = RingHistory.needsMigration(entry.value)
                completion(.success(update))
            case .notFound: completion(.success(HistoryUpdate(known: RingHistory(), condition: .absent, next: RingHistory())))
            default: completion(.failure(RefusedChange(reason: outcome.reason)))
            }
        }
    }

    typealias HistoryChange = (inout RingHistory) throws(RefusedChange) -> Void

    /// The stored history, and the result of a change.
    struct HistoryUpdate {
        let known: RingHistory
        let condition: Expectation
        var next: RingHistory
        /// True if it has to be written even without a change.
        var needsMigration: Bool = false
    }

    /// Applies `change` to the stored history without writing it.
    func preview(_ change: @escaping HistoryChange, _ completion: @escaping (Result<HistoryUpdate, RefusedChange>) -> Void) {
        read { [unowned self] in
            switch $0 {
            case .failure(let error): completion(.failure(.ofSettings(error.reason)))
            case .success(var pending):
                if let current = settings.current { pending.next.takeOver(current, at: local.ringTime) }
                do throws(RefusedChange) { try change(&pending.next) } catch { return completion(.failure(error)) }
                completion(.success(pending))
            }
        }
    }

    /// Applies `change` and writes the result; starts over after a conflict.
    func update(
        _ change: @escaping HistoryChange, triesLeft: Int = triesMax, _ completion: @escaping (UpdateResult) -> Void
    ) {
        preview(change) { [unowned self] in
            let pending: HistoryUpdate
            do throws(RefusedChange) { pending = try $0.get() } catch { return completion(.failed(error.reason)) }
            guard pending.next != pending.known || pending.needsMigration else { return completion(.unchanged(pending.known)) }
            let condition = local.has(.changeSettingsBlindly) ? .any : pending.condition
            let write = Write(.set(pending.next.bytes), if: condition, for: .forever)
            records.submit(.write(write), on: RingHistory.name) { [unowned self] outcome in
                switch outcome {
                case .written:
                    if let written = pending.next.state.settings, settings.adopt(written) { settings.broadcast() }
                    completion(.written(pending.next))
                case .conflict where triesLeft > 1: update(change, triesLeft: triesLeft - 1, completion)
                case .conflict: completion(.failed(RefusedChange.ofSettings("others change the ring at the same time").reason))
                case .unknown(let reason): completion(.unknown("\(reason); HISTORY shows whether it was done"))
                default: completion(.failed(RefusedChange.ofSettings(outcome.reason).reason))
                }
            }
        }
    }

    // MARK: What operators ask

    /// `HISTORY`.
    package func list(_ completion: @escaping (AdministrationAnswer) -> Void) {
        read { [unowned self] in
            switch $0 {
            case .success(let stored): flushes.list { completion(.told(.history(stored.known.items, flushes: $0))) }
            case .failure(let error): completion(.refused("the ring's history cannot be read: \(error.reason)"))
            }
        }
    }

    /// `QUERY n`: how the ring was after that change; -1: after the latest, -2: after the one before.
    package func query(after wanted: Int, _ completion: @escaping (AdministrationAnswer) -> Void) {
        read { [unowned self] in
            switch $0 {
            case .failure(let error): completion(.refused("the ring's history cannot be read: \(error.reason)"))
            case .success(let stored):
                let history: RingHistory = stored.known
                let number = wanted < 0 ? Int(history.number) + 1 + wanted : wanted
                guard let item = history.items.first(where: { $0.number == number }),
                    let state = history.state(after: item.number)
                else {
                    let kept =
                        history.items.first.map { "changes \($0.number) to \(history.number) are known" }
                        ?? "nothing is known yet"
                    return completion(.refused("there is no change \(wanted) in the ring's history: \(kept)"))
                }
                let rules = PlacementRules(state.settings) ?? PlacementRules(replicas: settings.replicas)
                local.compute({ RingPast(item, state.records, rules) }) { completion(.told(.past($0))) }
            }
        }
    }
}

extension RefusedChange {
    fileprivate static func ofSettings(_ reason: String) -> RefusedChange {
        RefusedChange(reason: "the ring's settings: \(reason); nothing was changed")
    }
}

extension RingHistory.State {
    /// True if the change is already recorded.
    fileprivate func has(_ change: RingHistory.Change) -> Bool {
        switch change {
        case .node(let new): record(of: new.node).map { new == $0 || !new.supersedes($0) } ?? false
        case .replicas: settings != nil
        case .pin(let pin): settings?.pins.contains(pin) == true
        case .parameter(let parameter): settings?.parameters.contains(parameter) == true
        case .automaticSharding: settings?.layout == .auto
        case .leaderRules(let rules): settings?.leaderRules == rules
        }
    }
}

extension RingRecord {
    /// The history's text for this record, given the previous one; nil if nothing notable changed.
    fileprivate func summary(since old: RingRecord?) -> String? {
        guard status != .joining else { return nil }
        guard let old else { return status == .gone ? nil : "\(node) joined\(isReader ? " as a reader" : ""), at \(address)" }
        guard supersedes(old) else { return nil }
        if status != old.status {
            switch status {
            case .joining: return nil
            case .active: return old.status == .leaving ? "\(node) stays after all" : "\(node) is back"
            case .down: return "\(node) was dead for too long" + (isReader ? "" : ": others take its slots over")
            case .leaving: return "\(node) is about to leave"
            case .gone: return "\(node) is out of the ring for ever"
            }
        }
        if member.disk != old.member.disk { return "\(node) came with another disk" }
        if address != old.address { return "\(node) is at \(address) now" }
        if weight != old.weight { return "\(node) has weight \(weight) now" }
        return zone == old.zone ? nil : "\(node) is in zone \(zone.isEmpty ? "-" : zone) now"
    }
}
