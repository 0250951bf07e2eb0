import TorcBase
import TorcEngine
import TorcKeyspace
import TorcModel
import TorcReplication
import TorcRequests
import TorcWire

/// Reruns a part in slices if one of its commands has exceeded its share of a turn (docs/design/cross-slot.md#long-parts).
///
/// Invariant: a result counts only if the part has held every key that it used, from before its first use.
package final class LongParts: ReplicatorAccess {
    final class Run {
        let part: BundleStep.Part
        let request: ForwardedRequest
        let origin: Origin
        let held: Reservation
        fileprivate let keys: PartKeys
        fileprivate var isKilled: Bool = false
        fileprivate let view: ProcedureView
        fileprivate let thread: SlicedRun<PartRunner.Result?>

        fileprivate init(
            _ part: BundleStep.Part, _ request: ForwardedRequest, from origin: Origin, under held: Reservation, of keys: PartKeys,
            on view: ProcedureView, _ thread: SlicedRun<PartRunner.Result?>
        ) {
            (self.part, self.request, self.origin, self.held) = (part, request, origin, held)
            (self.keys, self.view, self.thread) = (keys, view, thread)
        }
    }

    /// Each needs a thread and a write set.
    private static let runningMax: Int = 16
    private static let pollInterval: Duration = .milliseconds(1)

    private(set) var runs: [Run] = []
    /// When `step` is due.
    private(set) var nextStepAt: Instant?

    package let replicator: Replicator
    private let config: ServingConfiguration
    private let lockTable: LockTable
    private let runState: RunState
    private let blockedClients: BlockedClients
    private let reservations: Reservations
    private let keyLocks: KeyLocks
    private let writeSets: WriteSets
    private let partRunner: PartRunner

    init(
        _ replicator: Replicator, _ config: ServingConfiguration, _ lockTable: LockTable, _ runState: RunState,
        _ blockedClients: BlockedClients, _ reservations: Reservations, _ keyLocks: KeyLocks, _ writeSets: WriteSets,
        _ partRunner: PartRunner
    ) {
        (self.replicator, self.config, self.runState, self.blockedClients) = (replicator, config, runState, blockedClients)
        (self.lockTable, self.reservations, self.keyLocks) = (lockTable, reservations, keyLocks)
        (self.writeSets, self.partRunner) = (writeSets, partRunner)
    }

    /// Starts the part, or notes the lock that it has to wait for.
    /// - Returns: false if it needs the general route. That lets woken clients go first.
    /// - Precondition: its watches have just been checked.
    func begin(_ part: BundleStep.Part, isShared: Bool, for request: ForwardedRequest, from origin: Origin, _ replica: Replica)
        -> Bool
    {
        guard part.mayRunLong, runs.count < Self.runningMax, case let gate = Gate(),
            let runner = runState.runner?.makeRunner(behind: gate)
        else { return false }
        let (keys, slots): ([RecordKey], Set<Slot>) = declaredKeys(of: part, runner)
        let claim: Claim = Claim(scope: .keys(keys), isWrite: !isShared)
        var intent: Vote.Intent = Vote.Intent()
        (intent.slots, intent.keys) = (slots.sorted(), keys.map { XXH3.hash($0.name) })
        guard partRunner.areFree(intent.slots, replica), !keyLocks.isHeld(claim, by: part.owner, replica),
            !blockedClients.areAnyPromised || !intent.slots.contains(where: blockedClients.areAny(in:))
        else { return false }
        guard keyLocks.makeWay(for: part.owner, in: intent.slots, against: claim, replica) else {
            runState.noteAwaited(.keys(claim))
            return true
        }
        let own: ProcedureView = writeSets.makeView(behind: gate)
        writeSets.showing(own) { _ = partRunner.begin(isWrite: !isShared, anchor: request.slot, replica) }
        let slot: GatedView = GatedView(own, behind: gate)
        guard
            let thread = SlicedRun(
                behind: gate, { PartRunner.compute(part, isWrite: !isShared, by: runner, on: own, through: slot) })
        else { return false }
        let held: Reservation = reservations.reserve(intent, in: request.slot, for: part.owner, from: origin, isShared: isShared)
        if has(.runLongPartsUnlocked) { held.lock(hashes: [], isShared: isShared) }
        held.onFetch(runsScript: !part.commands.scripts.isEmpty, at: now)
        let heldKeys: PartKeys = PartKeys(intent.keys, under: held, lockTable, keyLocks)
        own.partKeys = heldKeys
        runs.append(Run(part, request, from: origin, under: held, of: heldKeys, on: own, thread))
        nextStepAt = now
        return true
    }

    private func declaredKeys(of part: BundleStep.Part, _ runner: any ProcedureRunner) -> ([RecordKey], slots: Set<Slot>) {
        var keys: [RecordKey] = part.watches.map { RecordKey(slot: $0.slot, name: $0.expectation.key) }
        var slots: Set<Slot> = []
        part.commands.forEach { item in
            keys += runner.declaredKeys(of: item.command.procedure, in: config.layout).map {
                RecordKey(slot: $0.database.slot(of: $0.key), name: $0.database.name(of: $0.key))
            }
            slots.insert(item.slot)
            return true
        }
        return (keys, slots.union(keys.map(\.slot)))
    }

    /// SCRIPT KILL.
    /// - Returns: how many parts were ended.
    package func killScripts() -> Int {
        let scripts: [Run] = runs.filter { $0.held.runsScript && now.since($0.held.since) >= ServingSettings.killableAfter }
        for run in scripts { run.isKilled = true }
        return scripts.count
    }

    /// Frees their keys. They are refused at their next step.
    func cancel(where isCancelled: (Run) -> Bool) { for run in runs where isCancelled(run) { release(run) } }

    private func release(_ run: Run) { reservations.release(run.held.ticket, in: run.held.slot, replica(run.held.slot)) }

    /// Advances one part in each turn, round-robin. Its keys are free again when it ends, so the caller has to lock them at once.
    /// - Returns: the part if it has ended, with its result or why it has none.
    func step() -> (run: Run, end: Result<PartRunner.Result, OperationFault>)? {
        let run: Run = runs.removeFirst()
        let replica: Replica = replica(run.request.slot)
        nextStepAt = now + config.settings.slicePause
        guard let end = advance(run, replica) else {
            runs.append(run)
            return nil
        }
        release(run)
        if runs.isEmpty { nextStepAt = nil }
        return (run, end)
    }

    private func advance(_ run: Run, _ replica: Replica) -> Result<PartRunner.Result, OperationFault>? {
        guard reservations.reservation(run.held.ticket, in: run.held.slot) === run.held, replica.epoch == run.part.epoch,
            replica.leadership != nil, replica.isTrusted, !replica.isSealed, !replica.isDisputed
        else { return .failure(.interrupted) }
        guard !run.isKilled else { return .failure(.killed) }
        guard now.since(run.held.since) <= .milliseconds(config.parameters.scriptTimeLimitMilliseconds) else {
            return .failure(.procedureTooSlow)
        }
        let progress: SlicedRun<PartRunner.Result?>.Progress = writeSets.showing(run.view) {
            run.thread.advance(by: config.settings.slice)
        }
        guard failure == nil, !integrity.stopIfCorrupt(replica) else { return .failure(.interrupted) }
        if case .computing = progress, runs.isEmpty { nextStepAt = now + Self.pollInterval }
        guard case .finished(let result) = progress else { return run.keys.areInsufficient ? .failure(.otherSlot) : nil }
        let draft: Draft = run.view.draft
        // These include the keys that it has replaced without looking.
        for key in draft.entries where result != nil && key.database != nil && key.kind != .unread {
            run.keys.hold(key, of: draft)
        }
        guard let result, !run.keys.areInsufficient else {
            draft.isVoid = true
            draft.end()
            return .failure(.otherSlot)
        }
        partRunner.noteLookups(of: result)
        return .success(result)
    }
}
