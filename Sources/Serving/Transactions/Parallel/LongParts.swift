import TorcBase
import TorcEngine
import TorcKeyspace
import TorcModel
import TorcReplication
import TorcRequests
import TorcWire

/// Reruns a part in slices if one of its commands has exceeded its share of a turn (docs/design/cross-slot.md#long-parts).
///
/// Invariant: a result counts only if the part has held every key that it used, from before the first slice.
final class LongParts: ReplicatorAccess {
    final class Run {
        let part: BundleStep.Part
        let request: ForwardedRequest
        let origin: Origin
        let held: Reservation
        /// The hashes of the keys that it has locked.
        fileprivate let keys: [UInt64]
        fileprivate let view: ProcedureView
        fileprivate let thread: SlicedRun<PartRunner.Result?>

        fileprivate init(
            _ part: BundleStep.Part, _ request: ForwardedRequest, from origin: Origin, under held: Reservation, of keys: [UInt64],
            on view: ProcedureView, _ thread: SlicedRun<PartRunner.Result?>
        ) {
            (self.part, self.request, self.origin, self.held) = (part, request, origin, held)
            (self.keys, self.view, self.thread) = (keys, view, thread)
        }
    }

    /// Each needs a thread and a write set.
    private static let runningMax: Int = 16
    private static let pollInterval: Duration = .milliseconds(1)

    private var runs: [Run] = []
    /// When `step` is due.
    private(set) var nextStepAt: Instant?

    let replicator: Replicator
    private let config: ServingConfiguration
    private let runState: RunState
    private let blockedClients: BlockedClients
    private let reservations: Reservations
    private let keyLocks: KeyLocks
    private let writeSets: WriteSets
    private let partRunner: PartRunner

    init(
        _ replicator: Replicator, _ config: ServingConfiguration, _ runState: RunState, _ blockedClients: BlockedClients,
        _ reservations: Reservations, _ keyLocks: KeyLocks, _ writeSets: WriteSets, _ partRunner: PartRunner
    ) {
        (self.replicator, self.config, self.runState, self.blockedClients) = (replicator, config, runState, blockedClients)
        (self.reservations, self.keyLocks, self.writeSets, self.partRunner) = (reservations, keyLocks, writeSets, partRunner)
    }

    /// Starts the part, or notes the lock that it has to wait for.
    /// - Returns: false if it needs the general route. That lets woken clients go first.
    /// - Precondition: its watches have just been checked.
    func begin(_ part: BundleStep.Part, isShared: Bool, for request: ForwardedRequest, from origin: Origin, _ replica: Replica)
        -> Bool
    {
        guard part.mayRunLong, runs.count < Self.runningMax, case let gate = Gate(),
            let runner = runState.runner?.makeRunner(behind: gate), let keys = keys(of: part, runner)
        else { return false }
        var intent: Vote.Intent = Vote.Intent()
        (intent.slots, intent.keys) = (Set(keys.map(\.slot)).sorted(), keys.map { XXH3.hash($0.name) })
        guard partRunner.areFree(intent.slots, replica),
            !blockedClients.areAnyPromised || !intent.slots.contains(where: blockedClients.areAny(in:))
        else { return false }
        let claim: Claim = Claim(scope: .keys(keys), isWrite: !isShared)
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
        runs.append(Run(part, request, from: origin, under: held, of: intent.keys, on: own, thread))
        nextStepAt = now
        return true
    }

    /// Nil if one of the commands declares none.
    private func keys(of part: BundleStep.Part, _ runner: any ProcedureRunner) -> [RecordKey]? {
        var keys: [[UInt8]] = part.watches.map(\.expectation.key)
        let areKnown: Bool = part.commands.forEach { item in
            let declared: [[UInt8]] = runner.declaredKeys(of: item.command.procedure, in: config.layout).map(\.key)
            keys += declared
            return !declared.isEmpty
        }
        return areKnown ? keys.map { RecordKey(slot: Slot(key: $0), name: $0) } : nil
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
        // The other parts of its transaction keep their locks for a little longer than this.
        guard now.since(run.held.since) < min(settings.failoverAfter, settings.requestTimeout) / 2 else {
            return .failure(.otherSlot)
        }
        let progress: SlicedRun<PartRunner.Result?>.Progress = writeSets.showing(run.view) {
            run.thread.advance(by: config.settings.slice)
        }
        guard failure == nil, !integrity.stopIfCorrupt(replica) else { return .failure(.interrupted) }
        if case .computing = progress, runs.isEmpty { nextStepAt = now + Self.pollInterval }
        guard case .finished(let result) = progress else { return nil }
        guard let result, Set(run.keys).isSuperset(of: result.intent.keys) else { return .failure(.otherSlot) }
        partRunner.noteLookups(of: result)
        return .success(result)
    }
}
