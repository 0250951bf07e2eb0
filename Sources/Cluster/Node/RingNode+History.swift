import TorcBase
import TorcMembership
import TorcModel

/// The ring's history (`RingHistory`): the primary of the slot in which it lies writes down what it sees of the nodes, operators what they
/// change.
///
/// Invariant: it is only ever replaced by who has read what is there, with all of that and more.
extension RingNode {
    private static let triesMax = 5

    /// Once a second: what came and went, and what an operator changed who did not live to tell.
    func watchHistory() {
        guard now >= nextHistoryCheck, replicator.configurations.slots.contains(RingHistory.slot) else { return }
        nextHistoryCheck = now + .seconds(1)
        guard phase == .ready || phase == .catchingUp || phase == .leaving,
            replicator.replica(RingHistory.slot).leadership?.phase == .open,
            let found = try? store.entry(in: RingHistory.slot, key: RingHistory.name)
        else { return beginHistory() }
        if found.version != seenHistory?.version {
            guard replicator.integrity.verifyRecord(RingHistory.name, in: RingHistory.slot) else { return }
            guard let history = try? RingHistory(found.value) else { return }
            seenHistory = (found.version, history.state)
        }
        guard let state = seenHistory?.state else { return }
        if let settings = state.settings, adopt(settings) { spreadSettings() }
        let changes = changes(since: state)
        // It was set back, by a repair or a backup, where this node knows later settings (`changeHistory`).
        if !changes.isEmpty || state.settings != sharedSettings { write(changes) }
    }

    /// A release that does not know of it could not keep the slot.
    private func beginHistory() {
        guard phase == .ready, replicator.replica(RingHistory.slot).leadership?.phase == .open, nodeBelowLevelTwo == nil
        else { return }
        write([(.replicas(replicas), "each key has \(replicas) \(replicas == 1 ? "copy" : "copies")")] + changes(since: .init()))
    }

    func write(_ changes: [(RingHistory.Change, String)]) {
        guard !isWritingHistory else { return }
        isWritingHistory = true
        changeHistory(
            { [unowned self] history in
                // Others may have written some of it meanwhile.
                let state = history.state
                for (change, words) in changes where !state.has(change) { history.add(change, words, at: ringTime) }
            }, triesLeft: 1
        ) { [unowned self] _ in isWritingHistory = false }
    }

    private func changes(since state: RingHistory.State) -> [(RingHistory.Change, String)] {
        ring.records.compactMap { record in
            record.news(since: state.record(of: record.node)).map { (.node(record), $0) }
        }
    }

    // MARK: Reading and writing

    enum HistoryEnd {
        case written(RingHistory)
        /// There was nothing to write.
        case unchanged(RingHistory)
        /// Nothing was changed; in words for an operator.
        case failed(String)
        /// It may be written, or may yet be.
        case unknown(String)
    }

    func readHistory(_ take: @escaping (Result<(RingHistory, Expectation), HistoryFault>) -> Void) {
        coordinator.ask(.get, of: RingHistory.name) { outcome in
            switch outcome {
            case .found(let entry):
                guard let history = try? RingHistory(entry.value) else {
                    return take(.failure(HistoryFault("it is of a later release: upgrade this node")))
                }
                take(.success((history, .version(entry.version))))
            case .notFound: take(.success((RingHistory(), .absent)))
            default: take(.failure(HistoryFault(outcome.reason)))
            }
        }
    }

    typealias HistoryChange = (inout RingHistory) throws(RefusedChange) -> Void

    /// What is there, and what a change makes of it.
    struct HistoryDraft {
        let known: RingHistory
        let condition: Expectation
        var next: RingHistory
    }

    /// Reads what is there, and calls `take` with what `change` makes of it. Nothing is written.
    func draftHistory(_ change: @escaping HistoryChange, _ take: @escaping (Result<HistoryDraft, RefusedChange>) -> Void) {
        readHistory { [unowned self] in
            switch $0 {
            case .failure(let fault): take(.failure(.ofSettings(fault.reason)))
            case .success((let known, let condition)):
                if sharedSettings == nil, let obstacle = obstacle(to: .two) { return take(.failure(.ofSettings(obstacle))) }
                var draft = HistoryDraft(known: known, condition: condition, next: known)
                if let sharedSettings { draft.next.takeOver(sharedSettings, at: ringTime) }
                do throws(RefusedChange) { try change(&draft.next) } catch { return take(.failure(error)) }
                take(.success(draft))
            }
        }
    }

    /// Puts what `change` makes of what is there in its place, if that is still so.
    func changeHistory(
        _ change: @escaping HistoryChange, triesLeft: Int = triesMax, _ take: @escaping (HistoryEnd) -> Void
    ) {
        draftHistory(change) { [unowned self] in
            let draft: HistoryDraft
            do throws(RefusedChange) { draft = try $0.get() } catch { return take(.failed(error.reason)) }
            guard draft.next != draft.known else { return take(.unchanged(draft.known)) }
            let condition = replicator.has(.changeSettingsBlindly) ? .any : draft.condition
            let write = Write(.set(draft.next.bytes), if: condition, for: .forever)
            coordinator.ask(.write(write), of: RingHistory.name) { [unowned self] outcome in
                switch outcome {
                case .written:
                    if let settings = draft.next.state.settings, adopt(settings) { spreadSettings() }
                    take(.written(draft.next))
                case .conflict where triesLeft > 1: changeHistory(change, triesLeft: triesLeft - 1, take)
                case .conflict: take(.failed(RefusedChange.ofSettings("others change the ring at the same time").reason))
                case .unknown(let reason): take(.unknown("\(reason); HISTORY shows whether it was done"))
                default: take(.failed(RefusedChange.ofSettings(outcome.reason).reason))
                }
            }
        }
    }

    // MARK: What operators ask

    /// `HISTORY`.
    func tellHistory(_ take: @escaping (AdministrationAnswer) -> Void) {
        readHistory {
            switch $0 {
            case .success((let history, _)): take(.told(.history(history.items)))
            case .failure(let fault): take(.refused("the ring's history cannot be read: \(fault.reason)"))
            }
        }
    }

    /// `QUERY n`: how the ring was after that change; -1: after the latest, -2: after the one before.
    func tellPast(after wanted: Int, _ take: @escaping (AdministrationAnswer) -> Void) {
        readHistory { [unowned self] in
            switch $0 {
            case .failure(let fault): take(.refused("the ring's history cannot be read: \(fault.reason)"))
            case .success((let history, _)):
                let number = wanted < 0 ? Int(history.number) + 1 + wanted : wanted
                guard let item = history.items.first(where: { $0.number == number }),
                    let state = history.state(after: item.number)
                else {
                    let kept =
                        history.items.first.map { "changes \($0.number) to \(history.number) are known" }
                        ?? "nothing is known yet"
                    return take(.refused("there is no change \(wanted) in the ring's history: \(kept)"))
                }
                let rules = PlacementRules(state.settings) ?? PlacementRules(replicas: replicas)
                host.compute({ RingPast(item, state.records, rules) }) { take(.told(.past($0))) }
            }
        }
    }
}

extension RefusedChange {
    fileprivate static func ofSettings(_ reason: String) -> RefusedChange {
        RefusedChange(reason: "the ring's settings: \(reason); nothing was changed")
    }
}

struct HistoryFault: Error {
    let reason: String
    init(_ reason: String) { self.reason = reason }
}

extension RingHistory.State {
    /// Whether it says so already.
    fileprivate func has(_ change: RingHistory.Change) -> Bool {
        switch change {
        case .node(let new): record(of: new.node).map { new == $0 || !new.supersedes($0) } ?? false
        case .replicas: settings != nil
        case .pin(let pin): settings?.pins.contains(pin) == true
        case .parameter(let parameter): settings?.parameters.contains(parameter) == true
        case .level(let level): settings?.level ?? .one >= level
        }
    }
}

extension RingRecord {
    /// What to write down of it where `old` is known; nil: nothing that matters is new.
    fileprivate func news(since old: RingRecord?) -> String? {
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

extension Outcome {
    var reason: String {
        switch self {
        case .busy(let reason), .full(let reason): reason
        default: unavailability ?? "their slot gave an answer of another kind"
        }
    }
}
