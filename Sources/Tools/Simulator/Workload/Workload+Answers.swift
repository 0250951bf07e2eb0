import TorcBase
import TorcModel
import TorcRequests

/// Checks of single answers.
extension Workload {
    /// What versions say without any search: the answers of quorum operations follow the one order of the
    /// key's committed writes, and none goes back behind what was answered before it began.
    func check(_ outcome: Outcome, _ item: AwaitedAnswer) {
        let slot = ledgers[item.ledger].slot
        guard let model = world.checks.judge(of: slot) else { return }
        switch outcome {
        case .written(let version, _, _): checkWrite(version, model, item)
        case .batch(let version, _, let answers):
            checkWrite(version, model, item)
            checkSwap(answers, item)
        case .found(let entry): checkRead(entry, model, item)
        case .notFound: checkMiss(model, item)
        case .answer(.entries(let entries)): checkTwins(entries, model, item)
        default: break
        }
    }

    /// Plain reads are not verified, so one may show a rotten entry of its key until that is repaired.
    func showsRot(_ outcome: Outcome, _ item: AwaitedAnswer) -> Bool {
        guard !item.plan.isWrite, case let ledger = ledgers[item.ledger] else { return false }
        return world.checks.rot.overlapping(in: ledger.slot, since: item.begin).contains { rot in
            guard rot.key == ledger.key || rot.key == Workload.twin(of: ledger.key) else { return false }
            return switch outcome {
            case .found(let entry): entry == rot.corrupt
            case .answer(.entries(let entries)): entries.contains(rot.corrupt)
            case .notFound: rot.corrupt.expiry != rot.original.expiry
            case .answer(.reply(let reply)):
                rot.corrupt.expiry != rot.original.expiry || item.script?.result(of: reply) == .value(rot.corrupt.value)
            default: false
            }
        }
    }

    func checkWrite(_ version: Version, _ model: SlotModel, _ item: AwaitedAnswer) {
        if item.plan.consistency == .one {
            let isKept = model.committed[version] != nil || world.checks.wasDurable(version, in: model.slot)
            guard !isKept else { return }
            return world.fail(.acknowledged, "\(version) of slot \(model.slot) was acknowledged and is on no disk")
        }
        if item.plan.consistency == .all, !world.checks.wasEverywhere(version, in: model.slot) {
            world.fail(.acknowledged, "\(version) of slot \(model.slot) was acknowledged and not everywhere")
        }
        guard let place = model.committed[version] else {
            return world.fail(.acknowledged, "\(version) of slot \(model.slot) was acknowledged and is not committed")
        }
        guard item.isUnnamed || place.entry.request == item.request else {
            return world.fail(.answer, "\(item.operation.words) was answered with \(place.entry.words)")
        }
        let keyIndex: Int = model.index(of: place, for: ledgers[item.ledger].key)
        guard keyIndex > item.floor else {
            return world.fail(.stale, "\(item.operation.words) got a place in the order before what was answered")
        }
        show(keyIndex, item)
    }

    /// A script that changed nothing leaves no version that later reads must show. It needs an entry of its own all the same, or a late
    /// copy of it could take effect.
    func checkIdleWrite(_ version: Version, _ model: SlotModel, _ item: AwaitedAnswer) {
        guard !item.isUnnamed, model.committed[version]?.entry.request != item.request else { return }
        world.fail(.acknowledged, "\(item.operation.words) was answered, and \(version) of slot \(model.slot) is not its entry")
    }

    func checkRead(_ entry: Entry, _ model: SlotModel, _ item: AwaitedAnswer) {
        guard let place = model.committed[entry.version], place.entry.entry(of: ledgers[item.ledger].key, in: model.slot) == entry
        else {
            return world.fail(.uncommitted, "a read of slot \(model.slot) showed \(entry.version), not committed")
        }
        let keyIndex: Int = model.index(of: place, for: ledgers[item.ledger].key)
        if item.plan.kind == .getInSession { return checkSession(keyIndex, item) }
        guard item.plan.consistency != .one else { return }
        guard keyIndex >= item.floor else {
            return world.fail(
                .stale, "a read of slot \(model.slot) showed \(entry.version), after a later write was answered")
        }
        if let expiry = entry.expiry, isExpiredEverywhere(expiry, at: item.begin) {
            return world.fail(.stale, "a read of slot \(model.slot) showed \(entry.version), long expired")
        }
        show(keyIndex, item)
    }

    /// Whether it had expired by every clock when the operation began.
    private func isExpiredEverywhere(_ expiry: Timestamp, at begin: Instant) -> Bool {
        let then = SimulatedClock.epoch + Int64(begin.microseconds / 1_000)
        let skew = Int64(world.settings.skewMax.wholeMilliseconds)
        return Int64(clamping: expiry.milliseconds) + skew < then
    }

    /// Some state from the floor on has nothing under the key, or something that may have expired.
    func checkMiss(_ model: SlotModel, _ item: AwaitedAnswer) {
        if item.plan.kind == .getInSession { return checkSessionMiss(model, item) }
        guard item.plan.consistency != .one, item.floor > 0 else { return }
        switch model.miss(of: ledgers[item.ledger].key, from: item.floor) {
        case .at(let place): return show(place, item)
        case .expired: return
        case .never: break
        }
        world.fail(.stale, "a read of slot \(model.slot) showed nothing, after a write was answered")
    }

    private func show(_ place: Int, _ item: AwaitedAnswer) {
        ledgers[item.ledger].floor = max(ledgers[item.ledger].floor, place)
        sessions[item.client].show(place, of: item.ledger)
    }

    /// Nobody waits here for as long as an answer is kept, and no slot has so many writes that it has no room for one. So
    /// that a write was forgotten is never right, but where copies were lost with what was remembered, or where a leader has
    /// restarted after a split or merge, which stores only the latest ids (docs/design/shards.md).
    func checkMemory(_ reason: String, _ item: AwaitedAnswer, at server: NodeID) {
        let slot = ledgers[item.ledger].slot
        let isReshaped: Bool = world.checks.model(of: slot)?.latest?.shapeEpoch != item.shapeEpoch
        guard !isReshaped || world.node(named: server)?.startedAt ?? .zero < item.begin else { return }
        guard reason.contains("no longer remembers"), world.checks.judge(of: slot) != nil,
            world.now.since(item.begin) < Workload.memoryMin
        else { return }
        world.fail(
            .forgotten, "\(item.operation.words), begun \(world.now.since(item.begin).wholeMilliseconds) ms ago: \(reason)")
    }
}
