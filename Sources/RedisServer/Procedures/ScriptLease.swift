import TorcBase
import TorcModel
import TorcRedis
import TorcRequests
import TorcUV
import TorcWire

/// Keeps this node's `ScriptCache` from outliving a SCRIPT FLUSH that it did not hear of.
///
/// Each flush writes a new random generation to the scripts' slot. A node that reads another generation than its own empties its cache.
///
/// Invariant: the cache is searched only within `term` of the start of such a read. A flush answers once every node has confirmed it, or
/// `term` after its write. So no node finds a script from before a flush that has answered.
final class ScriptLease {
    /// In nanoseconds. A node in use renews early enough to get through a failover of the scripts' slot.
    private static let term: UInt64 = 3_000_000_000
    private static let renewalAge: UInt64 = 1_000_000_000
    private static let name: [UInt8] = Space.scripts.name(of: Array("generation".utf8), in: Space.scriptSlot)

    /// 0 until the ring's first flush.
    private(set) var generation: Int64 = 0
    /// How often the cache was emptied. What was asked for before that must not be added to it.
    private(set) var flushCount: UInt64 = 0
    private unowned let node: RedisNode
    private var renewAt: UInt64 = 0
    private var endsAt: UInt64 = 0
    private var hasFailed: Bool = false
    /// Nil unless a read is under way.
    private var waiters: [(Outcome?) -> Void]?
    private var timers: [Timer] = []

    init(of node: RedisNode) { self.node = node }

    /// Not the time of the turn, since the process may have been paused within it.
    private var now: UInt64 { node.clients.loop.nowWithSleep }

    /// Whether the cache may be used, with no renewal due. It has no effects.
    var isCurrent: Bool { now < (waiters == nil ? renewAt : endsAt) }

    /// Whether a command has to wait for `renew`. Starts a renewal in the background if one is due.
    /// - Parameter toFind: false if the command only adds to the cache. It renews so that no earlier flush removes its script, but does
    ///   not wait again for a slot that has failed to answer.
    func mustRenew(toFind: Bool) -> Bool {
        if !isCurrent, waiters == nil { renew { _ in } }
        return now >= endsAt && (toFind || !hasFailed)
    }

    /// Calls `take` once, possibly at once, with nil or with the reason why the generation could not be read.
    func renew(_ take: @escaping (Outcome?) -> Void) {
        guard !isCurrent else { return take(nil) }
        guard waiters?.append(take) == nil else { return }
        waiters = [take]
        read()
    }

    private func read() {
        let (start, flushes): (UInt64, UInt64) = (now, flushCount)
        node.askScriptSlot(.get, Self.name) { [self] outcome in
            var failure: Outcome?
            switch outcome {
            case .found where flushes != flushCount || now >= start + Self.term,
                .notFound where flushes != flushCount || now >= start + Self.term:
                return read()
            case .found(let entry): extend(from: start, in: entry.value[...].integer ?? 0)
            case .notFound: extend(from: start, in: 0)
            default: failure = outcome
            }
            hasFailed = failure != nil
            for take in waiters.take() ?? [] { take(failure) }
        }
    }

    private func extend(from start: UInt64, in current: Int64) {
        if current != generation { drop() }
        (generation, renewAt, endsAt) = (current, start + Self.renewalAge, start + Self.term)
    }

    // MARK: Flushing

    /// Empties the cache and ends the lease.
    func drop() {
        node.scripts.removeAll()
        (renewAt, endsAt, flushCount) = (0, 0, flushCount + 1)
    }

    /// Empties the caches of all nodes. Calls `take` once, with nil or with the reason why that failed.
    func flush(_ take: @escaping (Outcome?) -> Void) {
        let next: [UInt8] = Array("\(Int64.random(in: 1...Int64.max))".utf8)
        node.askScriptSlot(.set(value: next, ttlMilliseconds: nil), Self.name) { [self] outcome in
            guard case .written = outcome else { return take(outcome) }
            // A hundredth more, for clocks that run at different rates.
            let end: UInt64 = now + Self.term + Self.term / 100
            tellNodes { [self] haveAllHeard in
                if haveAllHeard { take(nil) } else { wait(until: end) { take(nil) } }
            }
        }
    }

    private func tellNodes(_ take: @escaping (_ haveAllHeard: Bool) -> Void) {
        drop()
        let others: [NodeID] = node.ring.map { $0.nodes.map(\.node) + $0.gateways }?.filter { $0 != node.node } ?? []
        node.peers.ask(CommandQuestion(RESPCommand([Array("script".utf8), Array("flush".utf8)]))) { rows in
            take(others.allSatisfy { other in rows.contains { $0.bytes.elementsEqual(other.text.utf8) } })
        }
    }

    private func wait(until end: UInt64, then goOn: @escaping () -> Void) {
        let (loop, now): (Loop, UInt64) = (node.clients.loop, now)
        guard now < end else { return goOn() }
        weak var own: Timer?
        let timer: Timer = Timer(loop) { [unowned self] in
            own?.close()
            timers.removeAll { $0 === own }
            wait(until: end, then: goOn)
        }
        own = timer
        timers.append(timer)
        timer.start(after: .nanoseconds(end - now) + .milliseconds(1))
    }

    func close() { for timer in exchange(&timers, with: []) { timer.close() } }
}
