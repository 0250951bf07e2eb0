import TorcModel
import TorcRedis

/// Rate-limits password checks and caches their verdicts. Times are in milliseconds; it has no clock or thread of its own.
///
/// The attempts of one address for one user queue in one *lane*. A fixed number of lanes is shared by hash, so memory is bounded
/// and no table fills up. An attacker delays only the clients that share its lane.
///
/// Invariants:
/// - A lane's attempts are checked in order. An uncached attempt blocks the lane until it is hashed and, if wrong, its delay has
///   passed, even if its client has left. Otherwise the fast reply to a cached password would let an attacker test guesses as
///   fast as it can connect.
/// - A password that is known to be wrong is not a new guess: its reply is delayed, but it does not block the lane. So an
///   application with an outdated password does not slow down its neighbours.
/// - One hash is computed at a time, for each address in turn.
package final class LoginQueue {
    package enum Verdict: Equatable, Sendable {
        case right(PasswordHash)
        case wrong
        /// The password was not checked.
        case busy
    }

    package final class Try {
        /// Attempts with equal fingerprints get the same verdict.
        fileprivate let fingerprint: [UInt8]
        fileprivate let hash: (@escaping (Verdict) -> Void) -> Void
        fileprivate var take: ((Verdict) -> Void)?
        fileprivate var since: UInt64 = 0

        /// - Parameter hash: calls back later.
        package init(
            fingerprint: [UInt8], hash: @escaping (@escaping (Verdict) -> Void) -> Void, take: @escaping (Verdict) -> Void
        ) {
            (self.fingerprint, self.hash, self.take) = (fingerprint, hash, take)
        }

        package var isOpen: Bool { take != nil }

        /// Its client has gone.
        package func cancel() { take = nil }

        fileprivate func answer(_ verdict: Verdict) { take.take()?(verdict) }
    }

    private final class Lane {
        let source: UInt
        var holder: Try?
        var waiting: ArraySlice<Try> = []
        var failures = 0
        var lastFailure: UInt64 = 0

        init(source: UInt) { self.source = source }
    }

    package static let patience: UInt64 = 5_000
    /// The delay after each of a lane's failures. The last one repeats.
    package static let pauses: [UInt64] = [0, 0, 0, 100, 200, 400, 800, 1_000]
    static let forgiveAfter: UInt64 = 60_000
    private static let sources: UInt = 1_024
    private static let lanesPerSource: UInt = 32
    private static let rememberedMax = 16_384

    private let now: () -> UInt64
    private var lanes: [UInt: Lane] = [:]
    /// The lanes that wait for a hash, by source, and the round-robin order of the sources.
    private var unhashed: [UInt: [Lane]] = [:]
    private var turns: ArraySlice<UInt> = []
    private var isHashing = false
    private var late: [(due: UInt64, wrong: Try, held: Lane?)] = []
    // Separate caches, so that wrong passwords cannot evict right ones.
    private var rightOnes: [[UInt8]: PasswordHash] = [:]
    private var wrongOnes: Set<[UInt8]> = []
    private var nextSweep: UInt64 = 0

    package init(now: @escaping () -> UInt64) { self.now = now }

    /// Whether `onTick` has nothing to do.
    var isIdle: Bool { lanes.isEmpty && late.isEmpty }

    /// It may be answered before this returns.
    /// - Parameter source: a hash of the client's address.
    package func add(_ new: Try, source: Int, user: [UInt8]) {
        let source = UInt(bitPattern: source) % Self.sources
        let key = source * Self.lanesPerSource + UInt(Slot(key: user).rawValue) % Self.lanesPerSource
        let lane = lanes[key] ?? Lane(source: source)
        lanes[key] = lane
        new.since = now()
        lane.waiting.append(new)
        advance(lane)
    }

    package func onTick() {
        let now = now()
        let due = late.filter { $0.due <= now }
        late.removeAll { $0.due <= now }
        for item in due { end(item.wrong, .wrong, releasing: item.held) }
        guard now >= nextSweep else { return }
        nextSweep = now + 500
        for lane in lanes.values {
            for old in lane.waiting + [lane.holder].compactMap({ $0 }) where now >= old.since + Self.patience {
                old.answer(.busy)
            }
            lane.waiting.removeAll { !$0.isOpen }
        }
        lanes = lanes.filter { $1.holder != nil || $1.failures > 0 && now < $1.lastFailure + Self.forgiveAfter }
    }

    private func advance(_ lane: Lane) {
        while lane.holder == nil, let next = lane.waiting.popFirst() {
            guard next.isOpen else { continue }
            if let password = rightOnes[next.fingerprint] {
                next.answer(.right(password))
            } else if wrongOnes.contains(next.fingerprint) {
                fail(next, in: lane)
            } else {
                lane.holder = next
                if unhashed[lane.source] == nil { turns.append(lane.source) }
                unhashed[lane.source, default: []].append(lane)
                hashNext()
            }
        }
    }

    private func hashNext() {
        guard !isHashing, let source = turns.popFirst(), let lane = unhashed[source]?.removeFirst(), let holder = lane.holder
        else { return }
        if unhashed[source]?.isEmpty == true { unhashed[source] = nil } else { turns.append(source) }
        isHashing = true
        holder.hash { [self] verdict in
            isHashing = false
            remember(verdict, of: holder.fingerprint)
            if verdict == .wrong { fail(holder, in: lane) } else { end(holder, verdict, releasing: lane) }
            hashNext()
        }
    }

    private func fail(_ wrong: Try, in lane: Lane) {
        let (pause, held) = (Self.pauses[lane.failures], lane.holder === wrong ? lane : nil)
        (lane.failures, lane.lastFailure) = (min(lane.failures + 1, Self.pauses.count - 1), now())
        if pause == 0 { end(wrong, .wrong, releasing: held) } else { late.append((now() + pause, wrong, held)) }
    }

    private func end(_ ended: Try, _ verdict: Verdict, releasing lane: Lane?) {
        ended.answer(verdict)
        guard let lane else { return }
        lane.holder = nil
        advance(lane)
    }

    private func remember(_ verdict: Verdict, of fingerprint: [UInt8]) {
        switch verdict {
        case .right(let password):
            if rightOnes.count >= Self.rememberedMax { rightOnes = [:] }
            rightOnes[fingerprint] = password
        case .wrong:
            if wrongOnes.count >= Self.rememberedMax { wrongOnes = [] }
            wrongOnes.insert(fingerprint)
        case .busy: break
        }
    }
}
