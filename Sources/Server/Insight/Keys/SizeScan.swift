import TorcBase
import TorcCluster
import TorcConnections
import TorcModel
import TorcReplication
import TorcServing
import TorcStore
import TorcUV

/// Walks the keys that this node leads, for a `SizeSummary`. Each key of the ring has one leader, so the nodes' summaries add up.
///
/// It works in slices of a millisecond, a tenth of the time at most, and rests nine times as long as a pass took, unless the
/// data grows or shrinks by a tenth. It stops and frees its memory a minute after the last question.
final class SizeScan {
    private struct Pass {
        let since: Instant
        /// Nil at the end.
        var slot: Slot?
        /// The position in `slot`.
        var cursor: [UInt8]?
        var summary: SizeSummary = SizeSummary()
    }

    private static let lease: Duration = .seconds(60)
    private static let restMin: Duration = .seconds(3)
    private static let sliceNanoseconds: UInt64 = 1_000_000
    private static let slicePause: Duration = .milliseconds(9)
    private static let entriesPerStep: Int = 128
    /// After so many slices without the read-ahead's result, the scan reads the disk itself.
    private static let diskWaitsMax: Int = 50

    private unowned let node: TorcNode
    private lazy var timer: Timer = Timer(node.loop) { [unowned self] in onTimer() }
    private var slots: SlotSet = SlotSet()
    private var running: Pass?
    private var finished: (summary: SizeSummary, since: Instant)?
    private var restsUntil: Instant = .zero
    private var bytesAtStart: UInt64 = 0
    private var wantedUntil: Instant = .zero
    private var diskWaits: Int = 0

    init(_ node: TorcNode) { self.node = node }

    /// The last full pass, or else what the first one has found so far. A pass starts if one is due.
    func ask(now: Instant) -> LargestKeys.Part {
        wantedUntil = now + Self.lease
        let led: SlotSet = node.ringNode.replicator.ledSlots
        if led != slots { (slots, running, finished) = (led, nil, nil) }
        let bytes: UInt64 = node.counts.bytesLed
        let hasChanged: Bool = max(bytes, bytesAtStart) - min(bytes, bytesAtStart) > bytesAtStart / 10
        if running == nil, finished == nil || hasChanged || now >= restsUntil {
            (running, bytesAtStart) = (Pass(since: now, slot: slots.first(from: 0)), bytes)
            timer.start(after: .zero)
        }
        if let finished { return LargestKeys.Part(finished.summary, age: now.since(finished.since), keysLeft: nil) }
        let summary: SizeSummary = running?.summary ?? SizeSummary()
        return LargestKeys.Part(summary, age: .zero, keysLeft: max(0, Int(clamping: node.counts.keysLed) - summary.keyCount))
    }

    func onTick(now: Instant) { if now >= wantedUntil { (running, finished) = (nil, nil) } }

    private func onTimer() {
        guard node.ringNode.phase != .over, var pass = running.take() else { return }
        let (now, start): (Instant, UInt64) = (node.now, node.loop.now)
        while let slot = pass.slot, node.loop.now - start < Self.sliceNanoseconds {
            guard advance(&pass, in: slot) else { break }
        }
        guard pass.slot == nil else {
            running = pass
            return timer.start(after: Self.slicePause)
        }
        finished = (pass.summary, pass.since)
        restsUntil = now + max(Self.restMin, now.since(pass.since) * 9)
    }

    /// - Returns: false if it has to wait for the disk.
    private func advance(_ pass: inout Pass, in slot: Slot) -> Bool {
        if let cursor = pass.cursor, !node.store.prepareChunk(of: slot, after: cursor), diskWaits < Self.diskWaitsMax {
            diskWaits += 1
            return false
        }
        diskWaits = 0
        let cursor: [UInt8]? = pass.cursor
        let next: [UInt8]? = node.ringNode.service.keyQueries.forEachKey(in: slot, after: cursor, countMax: Self.entriesPerStep) {
            database, entry in
            let head: CollectionHead? = entry.isCollection ? CollectionHead(entry.value) : nil
            let name: UnsafeRawBufferPointer = UnsafeRawBufferPointer(
                rebasing: entry.key.dropFirst(database == .zero ? 0 : Space.prefixBytes))
            let bytes: Int = name.count &+ entry.value.count &+ Int(clamping: head?.pageBytes ?? 0)
            pass.summary.add(name, database: database.number, bytes: bytes, kind: head?.kind ?? .string)
        }
        pass.cursor = next
        if next == nil { pass.slot = slots.first(from: slot.index + 1) }
        return true
    }
}
