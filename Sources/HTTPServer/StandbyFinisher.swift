import TorcBase
import TorcConnections
import TorcProtocol
import TorcRequests
import TorcSnapshot
import TorcUV

/// Finishes the batch that a standby's follower has stored and abandoned, so that readers go on (docs/design/feed.md#readers). It
/// makes the requests that a follower would make, on the node that leads the slot of the standby's state.
///
/// Invariant: it raises the serial first, which shuts out a follower that was only slow. After any failure it starts over.
package final class StandbyFinisher {
    private static let lookEvery: Duration = .seconds(1)

    private let ring: any RingView
    private let loop: Loop
    private var lookAt: Instant = .zero
    /// The stored serial, and since when it has been the same.
    private var seen: (serial: UInt64, since: Instant)?
    private var isBusy: Bool = false

    package init(in ring: any RingView, on loop: Loop) { (self.ring, self.loop) = (ring, loop) }

    package func onTick(now: Instant) {
        guard now >= lookAt, !isBusy else { return }
        (lookAt, isBusy) = (now + Self.lookEvery, true)
        perform(.read(.standby)) { [self] bytes in
            guard let state = StandbyState(bytes), state.stepsDone < state.stepCount, [.consistent, .final].contains(state.phase)
            else { return isBusy = false }
            if seen?.serial != state.serial { seen = (state.serial, now) }
            guard let seen, now.since(seen.since) >= StandbyState.abandonedAfter else { return isBusy = false }
            store(state, then: load)
        }
    }

    private func load(_ state: StandbyState) {
        perform(.read(.batch)) { [self] bytes in
            Work(loop).run({ state.remainingSteps(in: BackupBlock(bytes)?.plain ?? []).map { $0.map { $0.requests() } } }) {
                [self] steps in
                if let steps { apply(steps[...], state) } else { giveUp(state) }
            }
        }
    }

    /// - Parameter steps: each as its requests.
    private func apply(_ steps: ArraySlice<[MirrorWrite]>, _ state: StandbyState) {
        var (steps, state): (ArraySlice<[MirrorWrite]>, StandbyState) = (steps, state)
        guard !steps.isEmpty else { return isBusy = false }
        guard !steps[steps.startIndex].isEmpty else {
            state.stepsDone += 1
            if steps.count == 1 { (state.stepCount, state.stepsDone) = (0, 0) }
            return store(state) { [self, steps] in apply(steps.dropFirst(), $0) }
        }
        var request: MirrorWrite = steps[steps.startIndex].removeFirst()
        (request.serial, request.part) = (state.serial, steps.count == 1 && steps[steps.startIndex].isEmpty ? .last : .leading)
        perform(.apply(request), ifGone: { [self, state] in giveUp(state) }) { [self, steps, state] _ in apply(steps, state) }
    }

    /// The data does not fit the batch, so only a new copy helps.
    private func giveUp(_ state: StandbyState) {
        var state: StandbyState = state
        state.phase = .copying
        store(state) { [self] _ in isBusy = false }
    }

    private func store(_ state: StandbyState, then next: @escaping (StandbyState) -> Void) {
        var new: StandbyState = state
        (new.serial, new.writer) = (state.serial + 1, StandbyState.ringWriter)
        perform(.store(new, batch: [])) { [new] _ in next(new) }
    }

    private func perform(_ request: HTTPStandbyRequest, ifGone: (() -> Void)? = nil, then next: @escaping ([UInt8]) -> Void) {
        StandbyJob(in: ring) { [self] result in
            switch result {
            case .success(let body): next(body ?? [])
            case .failure(let fault): if let ifGone, fault.status == .gone { ifGone() } else { isBusy = false }
            }
        }.run(request)
    }
}
