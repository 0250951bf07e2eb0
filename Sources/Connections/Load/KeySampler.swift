import TorcBase
import TorcModel
import TorcRedis
import TorcRequests

/// Estimates which keys this node's clients use most, from a random sample of their requests. It exists only while somebody asks.
///
/// A sample counts for as many requests as are skipped on average. That stride doubles whenever a tick has had its share of samples, so
/// the work of a tick grows only with the logarithm of the load.
package final class KeySampler {
    private struct Window {
        let since: Instant
        /// The weight counts requests, and the extra counts writes.
        var keys: HeavyHitters<KeyLabel> = HeavyHitters(capacity: 256)
        var sampleWeightMax: Int = 1
    }

    private static let windowLength: Duration = .seconds(10)
    private static let samplesPerTick: Int = 32
    private static let keysPerRequestMax: Int = 64

    private var current: Window
    private var previous: Window?
    private var random: Random
    private var stride: Int = 1
    /// The requests until the next sample, and the weight of that sample.
    private var countdown: Int = 1
    private var weight: Int = 1
    private var samplesAtStride: Int = 0
    private var requestsInTick: Int = 0

    package init(now: Instant, seed: UInt64) { (current, random) = (Window(since: now), Random(seed: seed)) }

    /// The start of the time that `top` covers: the last 10 to 20 seconds, or less after the start.
    package var since: Instant { (previous ?? current).since }

    /// Leaves out the keys that a few samples may have hit by chance.
    package func top(_ countMax: Int) -> [(key: KeyLabel, requests: Int, writes: Int)] {
        var sum: HeavyHitters<KeyLabel> = current.keys
        for (key, count) in previous?.keys.top(countMax) ?? [] { sum.add(key, weight: count.weight, extra: count.extra) }
        let noise: Int = 3 * (max(current.sampleWeightMax, previous?.sampleWeightMax ?? 1) - 1)
        return sum.top(countMax).filter { $0.count.weight > noise }.map { ($0.item, $0.count.weight, $0.count.extra) }
    }

    package func onTick(now: Instant) {
        stride = max(1, requestsInTick / Self.samplesPerTick)
        (requestsInTick, samplesAtStride) = (0, 0)
        if now.since(current.since) >= Self.windowLength { previous = exchange(&current, with: Window(since: now)) }
    }

    // MARK: Requests

    @inline(never)
    func note(_ requests: UnsafeBufferPointer<RequestView>, count: Int) {
        for index in 0..<count {
            let request: RequestView = requests[index]
            if case .command(let command) = request.kind {
                note(command)
            } else if let weight = draw() {
                add(KeyLabel(entry: request.key, in: request.slot), isWrite: request.isWrite, weight: weight)
            }
        }
    }

    @inline(never)
    func note(_ operation: Operation, key: [UInt8], slot: Slot) {
        func note(_ name: [UInt8]) {
            guard let weight = draw() else { return }
            add(name.withUnsafeBytes { KeyLabel(entry: $0, in: slot) }, isWrite: operation.isWrite, weight: weight)
        }
        switch operation {
        case .get, .write: note(key)
        case .batch(let items): for item in items where item.isRequired { note(item.key) }
        case .query(.entries(let names)): for name in names { note(name) }
        case .procedure(let procedure):
            for command in procedure.commands { if let weight = draw() { add(command, in: procedure.database, weight: weight) } }
        case .query, .lock, .crossSlot, .mirror: break
        }
    }

    @inline(never)
    func note(_ bundle: CommandBundle) {
        _ = bundle.commands.forEach { item in
            note(item.command)
            return true
        }
    }

    /// - Returns: the weight of this request if it is sampled.
    private func draw() -> Int? {
        requestsInTick += 1
        countdown -= 1
        guard countdown == 0 else { return nil }
        samplesAtStride += 1
        if samplesAtStride > Self.samplesPerTick { (stride, samplesAtStride) = (2 * stride, 0) }
        // A fixed distance would keep hitting the same key of a client that cycles through a few.
        countdown = Int.random(in: 1..<2 * stride, using: &random)
        return exchange(&weight, with: stride)
    }

    private func note(_ view: CommandView) {
        let single: Int? = view.isList ? nil : draw()
        guard view.isList || single != nil else { return }
        _ = view.forEachCommand { arguments in
            guard let weight = single ?? draw() else { return true }
            add(RESPCommand(count: arguments.count) { arguments[$0] }, in: view.database, weight: weight)
            return true
        }
    }

    private func add(_ command: RESPCommand, in database: Database, weight: Int) {
        guard command.count > 0, let info = CommandTable.find(command.slice(0)) else { return }
        let written: ArraySlice<[UInt8]> = info.writtenKeys(of: command).prefix(Self.keysPerRequestMax)
        for key in info.keys(of: command).prefix(Self.keysPerRequestMax) {
            add(KeyLabel(key, database: database.number), isWrite: written.contains(key), weight: weight)
        }
    }

    private func add(_ key: KeyLabel?, isWrite: Bool, weight: Int) {
        guard let key else { return }
        current.keys.add(key, weight: weight, extra: isWrite ? weight : 0)
        current.sampleWeightMax = max(current.sampleWeightMax, weight)
    }
}
